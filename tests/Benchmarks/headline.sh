#!/usr/bin/env bash
# Measures the figures of docs/benchmarks.md, and writes them to artifacts/headline.
# On Debian and Ubuntu it installs the other systems, as root or through sudo. Nothing else should run meanwhile.
# Usage: tests/Benchmarks/headline.sh [NODE [OLDER_NODE]]   Each is the TimeMachine.Silo.dll of a release's archive.
set -euo pipefail
if [[ $# -gt 2 || ($# -ge 1 && ! -f $1) || ($# -eq 2 && ! -f $2) ]]; then
    echo "Usage: $0 [NODE [OLDER_NODE]]   Each is the TimeMachine.Silo.dll of a release's archive." >&2
    exit 2
fi
silo=${1:+$(realpath "$1")}
older=${2:+$(realpath "$2")}
cd "$(dirname "$0")/../.."
source .ci/tools.sh
out=artifacts/headline
failures=()

# run NAME ARGUMENT...: runs a benchmark. A system that was left out counts as a failure.
run() {
    printf '\n== %s (after %d s)\n' "${*:2}" "$SECONDS"
    if ! dotnet run -c Release --no-build --project tests/Benchmarks -- "${@:2}" | tee "$out/$1.txt" ||
        grep -q 'It was skipped' "$out/$1.txt"; then
        failures+=("$1")
    fi
}

measure() { run "$@" --silo "$silo"; }

# compare NAME ARGUMENT...: also measures the older node, if there is one.
compare() { measure "$@" ${older:+--older-silo "$older"}; }

require_node
require redis-server redis-server
[ -d /usr/lib/postgresql ] || apt_install postgresql
npm_install tests/Benchmarks/Peers
npm_install Api/Clients/TypeScript
npm run --prefix Api/Clients/TypeScript prepare

rm -rf "$out"
mkdir -p "$out"
dotnet build tests/Benchmarks -c Release -p:RunAnalyzers=false
dotnet build tests/Benchmarks/Peers/Application -c Release -p:RunAnalyzers=false
dotnet build tests/Benchmarks/Peers/Caller -c Release -p:RunAnalyzers=false
tests/Benchmarks/Peers/Web/publish.sh
if [ -z "$silo" ]; then
    dotnet publish deploy/Cli -c Release --use-current-runtime --self-contained -p:PublishReadyToRun=true \
        -p:RunAnalyzers=false -o artifacts/node
    silo=artifacts/node/TimeMachine.Silo.dll
fi

# The compilers' processes, and the files that the builds have left unwritten, would slow the first benchmark.
dotnet build-server shutdown
sync

measure queues queues --rounds 3
measure calls calls --rows required --rounds 3
measure other-calls calls --rows others --seconds 1
run local local --rounds 3 --seconds 10 --warm-up 100 --systems local,local-r2r,quartz-wal,none
compare cluster load cold create steady webhooks-backlog workers-backlog \
    --rounds 3 --seconds 5 --steady-seconds 10 --warm-up 12 --jobs 100000 --out "$out/cluster"
compare operations timeouts --systems three --jobs 200000 --seconds 4 --warm-up 10 --rounds 3 --operations 10000
compare light light --warm-up 120 --seconds 10 --rounds 3
measure bursts load idle first-jobs herd schedules-herd webhooks-backlog lanes-backlog kill lanes-herd \
    --rounds 1 --seconds 10 --warm-up 12 --jobs 200000 --schedules 100000 --kills 5 --out "$out/bursts"
measure comparison schedulers --out "$out"
measure timeouts timeouts --systems one,bullmq,pg-boss --jobs 1000000 --seconds 15 --warm-up 10
measure growth growth --jobs 5000000

if [ "${#failures[@]}" != 0 ]; then
    echo "FAILED: ${failures[*]}"
    exit 1
fi
echo "All figures are in $out. The run took $((SECONDS / 60)) minutes."
