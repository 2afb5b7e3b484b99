#!/usr/bin/env bash
# Measures the figures of docs/benchmarks.md with one build, and writes them to artifacts/headline.
# On Debian and Ubuntu it installs the other systems, as root or through sudo. Nothing else should run meanwhile.
# Usage: tests/Benchmarks/headline.sh [TimeMachine.Silo.dll of a release's archive]
set -euo pipefail
if [[ $# -gt 1 || ($# -eq 1 && ! -f $1) ]]; then
    echo "Usage: $0 [TimeMachine.Silo.dll of a release's archive]" >&2
    exit 2
fi
silo=${1:+$(realpath "$1")}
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

require_node
require redis-server redis-server
require etcd etcd-server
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

measure creates load bar-client bar-client-512 bar-rest bar-cold pg-boss pg-boss-512 \
    --rounds 3 --seconds 10 --warm-up 12 --out "$out/creates"
measure triggers load idle-1024 idle first-jobs steady herd schedules-herd webhooks-backlog workers-backlog \
    bullmq-backlog pg-boss-backlog lanes-backlog kill lanes-herd \
    --rounds 1 --seconds 20 --steady-seconds 60 --warm-up 20 --jobs 200000 --schedules 100000 --kills 10 \
    --out "$out/triggers"
measure calls calls --rounds 3
measure queues queues --rounds 3
measure comparison schedulers --out "$out"
run local local --rounds 3
measure light light --warm-up 120 --seconds 15 --rounds 3
measure timeouts timeouts --jobs 2000000 --seconds 20 --warm-up 15 --operations 20000
measure growth growth --jobs 5000000

if [ "${#failures[@]}" != 0 ]; then
    echo "FAILED: ${failures[*]}"
    exit 1
fi
echo "All figures are in $out. The run took $((SECONDS / 60)) minutes."
