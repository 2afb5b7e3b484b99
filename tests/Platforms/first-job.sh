#!/usr/bin/env bash
# Follows the README's first job in an empty folder, with the packed files. Then it kills the published application
# while a job waits, and expects that job at the next start. It uses the port 19110.
# Usage: first-job.sh install DIRECTORY PACKAGES VERSION, then first-job.sh use DIRECTORY
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
source "$root/tests/Platforms/dev.sh"
[[ $# -ge 2 && $1 =~ ^(install|use)$ ]] || fail 'usage: first-job.sh install|use DIRECTORY [PACKAGES VERSION]'
mkdir -p "$2"
cd "$2"
url=http://127.0.0.1:19110

install() {
    dotnet new web --name Hello --output . --no-restore --no-update-check > /dev/null
    echo "<configuration><packageSources><add key='ours' value='$1' /></packageSources></configuration>" > nuget.config
    dotnet add package TimeMachine.Local --version "$2" > add.log || fail "$(< add.log)"

    local sample=$root/docs/samples/first-job/Program.cs changes
    changes=$(diff --strip-trailing-cr Program.cs "$sample" | grep -c '^[<>]' || true)
    ((changes >= 1 && changes <= 10)) || fail "the first job changes $changes lines of the template"
    cp "$sample" .

    # A developer's job store must not be deployed over the real one.
    mkdir -p data/jobs/node1/data/store/1
    echo '{}' > data/jobs/node1/data/store/1/0.json
    dotnet publish -o published -warnaserror --nologo -v quiet -p:NuGetAudit=false
    [ ! -e published/data ] || fail 'the job store was published'
    grep -q '^Microsoft.Orleans.Core' published/time-machine-node/portable/THIRD-PARTY-NOTICES.txt ||
        fail 'the node lacks its notices'
    echo "the first job needs $changes more lines than the template"
}

# start_application LOG: sets pid.
start_application() {
    : > "$1"
    dotnet Hello.dll --urls "$url" >> "$1" 2>&1 &
    pid=$!
    wait_for "$pid" "$1" 'Its console is at'
    wait_for "$pid" "$1" 'Application started'
}

kill_application() {
    local node end=$((SECONDS + 600))
    node=$(pgrep --parent "$pid")
    kill -KILL "$pid"
    wait "$pid" 2> /dev/null || true
    while [[ $(ps -o state= -p "$node") == [^Z] ]]; do
        ((SECONDS < end)) || fail 'the node has outlived its application'
        sleep 0.2
    done
}

use() {
    trap 'jobs -pr | xargs -r kill; wait' EXIT
    unset "${!TimeMachine__@}"
    cd published
    start_application first.log
    curl --silent --fail --noproxy '*' -X POST "$url/greet/Ada" > /dev/null
    wait_for "$pid" first.log 'Hello, Ada'

    # A stopped application cannot run the job, however late the kill comes.
    kill -STOP "$pid"
    curl --silent --fail --noproxy '*' -H @data/jobs/key "$(< data/jobs/address)/job/default/greeting" \
        --json '{"delay_ms":3000,"route":"greeting","meta":{"name":"Grace"}}' > /dev/null
    kill_application

    # The second start takes the node that other platforms get.
    find time-machine-node -mindepth 1 -maxdepth 1 ! -name portable -exec rm -r {} +
    start_application second.log
    wait_for "$pid" second.log 'Hello, Grace'
    if grep -qF -- "$(cut -d ' ' -f 3 data/jobs/key)" first.log second.log; then
        fail 'the key is in the log'
    fi

    echo 'ran a job on a local node, and another one after a kill'
}

"$1" "${@:3}"
