#!/usr/bin/env bash
# Follows the README's first job as a new user would, in a clone of the last commit. Then it makes a backup, deletes the
# node's log, and brings a job back with a repair. It runs on Linux, and in Git Bash on Windows.
# Usage: rehearse.sh   All ports are free ones on loopback.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
source "$root/tests/Platforms/dev.sh"
work=$(mktemp -d) pid=''
cd "$work"

# The packages have the version of the source, so they must neither enter the machine's cache nor come from it.
export NUGET_PACKAGES=$work/cache
# A build server would outlive the script, and hold its files.
export MSBUILDDISABLENODEREUSE=1 UseSharedCompilation=false
unset CI "${!TimeMachine__@}" "${!TIME_MACHINE_@}"
# A killed node writes no last checkpoint, and the repair should find stored rows.
export TimeMachine__LocalNode__Checkpoints__AgeSecondsMax=1

# Windows has no SIGTERM, so the application and its node are killed there.
stop_application() {
    if [ -e "/proc/$pid/winpid" ]; then
        taskkill //F //T //PID "$(< "/proc/$pid/winpid")" || true
    else
        kill "$pid" || true
    fi
    wait "$pid" || true
    pid=''
}

finish() {
    [ -z "$pid" ] || stop_application
    cd "$root"
    rm -rf "$work" || true
}

# start_application LOG: sets log, pid and url.
start_application() {
    log=$work/$1
    dotnet run --project hello --urls http://127.0.0.1:0 < /dev/null > "$log" 2>&1 &
    pid=$!
    wait_for "$pid" "$log" 'Its console is at'
    wait_for "$pid" "$log" 'Application started'
    url=$(sed -n 's|.*Now listening on: \(http://[0-9.:]*\).*|\1|p' "$log")
}

tm() {
    echo "+ tm $*" >&2
    tool/tm "$@" --local hello/data/jobs
}

# The commands come from the README. Only the package source goes to another file than the user's own settings.
follow_readme() {
    local commands
    git -c advice.detachedHead=false clone --quiet "$root" clone
    commands=$(sed -n '/^dotnet pack /,/^```/p' clone/README.md | sed '/^```/,$d')
    [[ $commands == *'dotnet nuget add source '* ]] || fail 'the README has other commands than this script expects'
    echo '<configuration />' > nuget.config
    (cd clone && bash -euxc "${commands/nuget add source/nuget add source --configfile ../nuget.config}")
    cp clone/docs/samples/clients/FirstJob.cs hello/Program.cs
}

install_tm() {
    (cd clone && dotnet pack deploy/Cli -o ../packages)
    dotnet tool install TimeMachine.Cli --prerelease --tool-path tool --source "$work/packages"
}

run_first_job() {
    start_application first.log
    curl --silent --show-error --fail --noproxy '*' -X POST "$url/greet/Ada" > /dev/null
    wait_for "$pid" "$log" 'Hello, Ada'
}

back_up() {
    tm job create default greeting --id grace --route greeting --in 24h --data '{"name":"Grace"}'
    tm backup create jobs.backup
    tm backup restore jobs.backup --dry-run
}

# Windows deletes no file that an ending node still holds.
delete_log() {
    local raft=hello/data/jobs/node1/raft end=$((SECONDS + 600))
    until rm -r "$raft"; do
        [ -d "$raft" ] || fail 'the node has no log'
        ((SECONDS < end)) || fail 'the node has outlived its application'
        sleep 1
    done
}

# These are the guide's steps after damage.
repair() {
    tm node repair | tee repair.log
    grep -q 'The node is repaired' repair.log || fail 'the repair has not noticed the lost log'
    tm backup restore jobs.backup --fill
    tm job redrive default --reason in_doubt --yes
    tm backup resume jobs.backup
}

run_repaired_job() {
    start_application second.log
    tm job run default greeting grace
    wait_for "$pid" "$log" 'Hello, Grace'
}

trap finish EXIT
follow_readme
install_tm
run_first_job
back_up
stop_application
delete_log
repair
run_repaired_job
echo "passed: the README's first job, a backup and a repair"
