#!/usr/bin/env bash
# Runs the README's first application on another platform: Windows under Wine, musl, or Linux arm64 under QEMU.
# The self-contained application runs a job, stores many, is killed, and must keep them all.
# Usage: other-platforms.sh wine|musl|arm64 PACKAGES
#   PACKAGES          a directory with one version of TimeMachine.Local, the platform's package, and ours that they need
#   THOUSANDS         how many thousands of jobs are stored (20)
#   WAIT_SECONDS_MAX  the limit of each wait (600)
# It needs Debian 12 on x64, and installs missing programs. All ports are free ones on loopback.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
source "$root/.ci/tools.sh"
source "$root/tests/Platforms/dev.sh"
source "$root/tests/Platforms/Other/prepare.sh"
[[ $# = 2 && $1 =~ ^(wine|musl|arm64)$ && -d $2 ]] || fail 'usage: other-platforms.sh wine|musl|arm64 PACKAGES'
platform=$1 packages=$(realpath "$2") thousands=${THOUSANDS:-20} work=$(mktemp -d)
pid='' node_pid='' program=()
cd "$work"

# The packages may have the version of an earlier run, so they must not enter the machine's cache.
export NUGET_FALLBACK_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} NUGET_PACKAGES=$work/cache
unset "${!TimeMachine__@}"

quietly() { "$@" > "$work/step.log" 2>&1 || fail "$1 has failed: $(tail -n 10 "$work/step.log")"; }
is_running() { [[ $(ps -o state= -p "$1") == [^Z] ]]; }
call() { curl --silent --show-error --fail --noproxy '*' --max-time "${WAIT_SECONDS_MAX:-600}" "$@"; }
ask_node() { call -H @data/jobs/key "$(< data/jobs/address)$1" "${@:2}"; }
list_segments() { find data/jobs/node1/data -ignore_readdir_race -name '*.data.z' | sort; }

finish() {
    local process
    for process in $pid $node_pid; do
        ! is_running "$process" || kill -KILL "$process"
    done
    # This ends only the processes of this script's own prefix.
    if [[ ${WINEPREFIX:-} == "$work"/* ]] && wineserver --kill; then
        wineserver --wait
    fi
    rm -rf "$work"
}

# publish RID SQLITE_FILE PACKAGE: the node must be precompiled for the platform.
publish() {
    local package
    package=$(basename "$packages/$3".[0-9]*.nupkg .nupkg)
    quietly dotnet new web --name Hello --output source --no-restore --no-update-check
    echo "<configuration><packageSources><add key='ours' value='$packages' /></packageSources></configuration>" \
        > source/nuget.config
    quietly dotnet add source package "$3" --version "${package#"$3".}" --no-restore
    cp "$root/docs/samples/clients/FirstJob.cs" source/Program.cs
    cp "$root/tests/Platforms/Other/Scanner.cs" source
    quietly dotnet publish source -r "$1" --self-contained -o app -warnaserror --disable-build-servers \
        -p:NuGetAudit=false
    [ -f "app/time-machine-node/${1/-musl/}/runtimes/$1/native/$2" ] || fail "the node has no $2 for $1"
}

# start_application LOG ARGUMENT...: sets log, pid, node_pid and url. The node writes a checkpoint each second.
start_application() {
    log=$work/$1
    "${program[@]}" --urls http://127.0.0.1:0 --TimeMachine:LocalNode:Checkpoints:AgeSecondsMax=1 "${@:2}" \
        "--TimeMachine:LocalNode:Node:AllowUnsafeDisk=$([[ $platform == wine ]] && echo false || echo true)" \
        < /dev/null > "$log" 2>&1 &
    pid=$!
    disown
    wait_for "$pid" "$log" 'Its console is at'
    wait_for "$pid" "$log" 'Application started'
    url=$(grep -oP 'Now listening on: \Khttp://[0-9.:]+' "$log")
    node_pid=$(pgrep -f "${work##*/}.app.time-machine-node.*TimeMachine.LocalNode") || fail 'the node has no process'
}

# end_application SIGNAL: the node must end with it. Under Wine, each signal is a kill.
end_application() {
    local end=$((SECONDS + ${WAIT_SECONDS_MAX:-600}))
    kill "-$1" "$pid"
    while is_running "$pid" || is_running "$node_pid"; do
        ((SECONDS < end)) || fail "the application or its node has outlived SIG$1"
        sleep 0.2
    done
    pid='' node_pid=''
    ! grep -A 1 -E '^(fail|crit)' "$log" || fail 'the log has errors'
}

# The pauses let each batch reach a checkpoint, so that the node also merges, renames and deletes files.
store_jobs() {
    local batch
    for ((batch = 0; batch < thousands; batch++)); do
        seq -f '{"id":"job-%.0f","route":"greeting","delay_ms":86400000,"meta":{"name":"Kept"}}' \
            $((batch * 1000 + 1)) $((batch * 1000 + 1000)) |
            ask_node /job/default/kept/batch -H 'Content-Type: application/x-ndjson' --data-binary @- > /dev/null
        sleep 1.5
        list_segments >> "$work/segments"
    done
    [[ $(sort -u "$work/segments") != "$(list_segments)" ]] || fail 'no merge has replaced a segment'
}

check_stored_jobs() {
    local expected=$((thousands * 1000)) count
    count=$(ask_node '/count/default?collection=kept' | grep -oP '"total":\K[0-9]+')
    [[ $count == "$expected" ]] || fail "$count of $expected jobs are left after the kill"
    ask_node "/job/default/kept/job-[1-$expected:97]" --fail-early > /dev/null
    ask_node "/job/default/kept/job-$expected" -X DELETE > /dev/null
}

check_windows() {
    grep -q 'The scanner holds .*raft' "$work/first.log" || fail 'the scanner has held no file of the log'
    grep -q 'The scanner holds .*store' "$work/first.log" || fail 'the scanner has held no file of a job store'

    log=$work/share.log
    if "${program[@]}" --urls http://127.0.0.1:0 '--TimeMachine:LocalNode:Directory=N:\jobs' \
        < /dev/null > "$log" 2>&1; then
        fail 'the application has started on a mapped drive'
    fi

    grep -q 'is on a network share (a mapped drive)' "$log" || fail "a mapped drive is not refused: $(< "$log")"
}

trap finish EXIT
require curl curl
"prepare_$platform"
cd app

echo "== $platform: a job runs, and $thousands,000 are stored"
start_application first.log
call -X POST "$url/greet/Ada" > /dev/null
wait_for "$pid" "$log" 'Hello, Ada'
store_jobs

echo "== $platform: the jobs survive a kill"
call -X POST "$url/greet/Grace" > /dev/null
end_application KILL
start_application second.log
wait_for "$pid" "$log" 'Hello, Grace'
check_stored_jobs
end_application TERM

[[ $platform != wine ]] || check_windows
echo "passed: $platform"
