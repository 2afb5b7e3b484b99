#!/usr/bin/env bash
# Usage: tests/Benchmarks/week.sh KEY_FILE IP URL URL URL [URL]...
#
# Runs 100 million timers for a week on the first three nodes, and kills one each hour. Then it measures the speed of
# three nodes, starts three more, and so on. The results go to artifacts/week. README.md describes the setup.
#   KEY_FILE       an API key with all scopes
#   IP             the address at which the nodes reach this machine
#   URL            the REST address of each node. Only the first three may be running
#   JOBS, WEEK_SECONDS, KILL_SECONDS   other sizes than 100000000, 604800 and 3600
#   CURVE_OPTIONS  options of "load" for the measurements of speed (--rounds 3)
#   CONTROL        a program that gets "start" or "kill", and a URL. By default, this script uses ssh and systemctl
set -euo pipefail
# shellcheck source=deploy/lib.sh
source "$(dirname "$0")/../../deploy/lib.sh"

[[ $# -ge 5 && -f $1 ]] || usage 'give a key file, an address and at least three URLs'
key=$(realpath "$1") listen=$2 urls=("${@:3}") out=$root/artifacts/week
kill_seconds=${KILL_SECONDS:-3600}
[[ $kill_seconds =~ ^[1-9][0-9]*$ ]] || usage 'KILL_SECONDS must be a positive number'
read -ra curve_options <<< "${CURVE_OPTIONS:---rounds 3}"
[[ ! -e $out ]] || fail "$out has the results of an earlier run: move it away"
for program in dotnet curl tm; do
    type -P "$program" > /dev/null || fail "$program is not installed"
done
for url in "${urls[@]:3}"; do
    ! curl --silent --max-time 10 --output /dev/null "$url/livez" || fail "$url is already running"
done
trap 'jobs -pr | xargs -r kill' EXIT

# first_urls COUNT
first_urls() (IFS=, && echo "${urls[*]:0:$1}")

ask() { command tm "$@" --url "$(first_urls 3)" --key "@$key"; }

# control start|kill URL: the systemd unit starts a killed node again.
control() {
    local host=${2#*//} action=(start)
    [[ $1 == start ]] || action=(kill --signal KILL)
    if [[ -n ${CONTROL:-} ]]; then
        "$CONTROL" "$1" "$2"
    else
        ssh -n -o BatchMode=yes "${host%:*}" sudo systemctl "${action[@]}" time-machine
    fi
}

# start_load NAME NODE_COUNT ARGUMENT...: sets pid.
start_load() {
    echo "== $1: see $out/$1.log"
    dotnet "$root/artifacts/bin/TimeMachine.Benchmarks/release/TimeMachine.Benchmarks.dll" load "${@:3}" \
        --cluster "$(first_urls "$2")" --key-file "$key" --listen "$listen" --out "$out/$1" > "$out/$1.log" 2>&1 &
    pid=$!
}

# outlasts SECONDS: waits that long, and fails as soon as the load has ended.
outlasts() {
    local end=$((SECONDS + $1))
    while kill -0 "$pid" 2> /dev/null; do
        ((SECONDS < end)) || return 0
        sleep 1
    done
    return 1
}

run_week() {
    local kill_count=0 url
    start_load week 3 week --rounds 1 --warm-up 0 --jobs "${JOBS:-100000000}" --week-seconds "${WEEK_SECONDS:-604800}"
    while outlasts "$kill_seconds"; do
        url=${urls[kill_count++ % 3]}
        ask cluster wait --nodes 3 --timeout 1h
        echo "$(date -u '+%F %TZ')  killing $url" | tee -a "$out/kills.log"
        control kill "$url"
    done
    wait "$pid" || fail "the week has failed: $(tail -n 20 "$out/week.log")"
    ((kill_count > 0)) || fail 'the week has ended before the first kill'
}

# The nodes still hold the week's timers, and a new node gets its share of them first.
run_curve() {
    local count
    for ((count = 1; count <= ${#urls[@]}; count++)); do
        ((count <= 3)) || control start "${urls[count - 1]}"
        ((count % 3 == 0 || count == ${#urls[@]})) || continue
        ask cluster wait --nodes "$count" --timeout 24h
        start_load "nodes-$count" "$count" create bulk webhooks-backlog steady "${curve_options[@]}"
        wait "$pid" || fail "the run on $count nodes has failed: $(tail -n 20 "$out/nodes-$count.log")"
    done
}

dotnet build "$root/tests/Benchmarks" -c Release -p:RunAnalyzers=false --nologo -v quiet
ask cluster wait --nodes 3
# The default limits leave no room above 100 million jobs.
ask database set benchmark --jobs-max 2147483647 --job-bytes-max 1099511627776
mkdir -p "$out"
run_week
run_curve
echo "All figures are in $out."
