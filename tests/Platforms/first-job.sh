#!/usr/bin/env bash
# Follows the README's first job in an empty folder, with the packed files. Then it kills the published application
# while a job waits, and expects that job at the next start. It uses the port 19110.
# Usage: first-job.sh install DIRECTORY            packs the last release build, and publishes the application
#        first-job.sh use DIRECTORY                runs it
#        first-job.sh targets DIRECTORY PACKAGES   builds it for other platforms, and runs it as one self-contained file
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
source "$root/tests/Platforms/dev.sh"
source "$root/tests/Platforms/pack.sh"
[[ $# -ge 2 && $1 =~ ^(install|use|targets)$ ]] || fail 'usage: first-job.sh install|use|targets DIRECTORY [PACKAGES]'
mkdir -p "$2/Hello"
cd "$2"
work=$PWD
url=http://127.0.0.1:19110
unset "${!TimeMachine__@}"
export TimeMachine__LocalNode__Node__AllowUnsafeDisk=true
trap 'jobs -pr | xargs -r kill; wait' EXIT

# This target is the first of each build, and needs no packages of the platform.
warnings_for() { dotnet msbuild -t:PrepareForBuild "-p:RuntimeIdentifier=$1" -p:OutDir=other/ -nologo -v:quiet; }

# follow_readme PACKAGES
follow_readme() {
    cd Hello
    use_cache "$work"
    dotnet new web --name Hello --output . --no-restore --no-update-check > /dev/null
    echo "<configuration><packageSources><add key='ours' value='$1' /></packageSources></configuration>" > nuget.config
    dotnet add package TimeMachine.Local --version "$version" > add.log || fail "$(< add.log)"

    local sample=$root/docs/samples/clients/FirstJob.cs changes
    changes=$(diff --strip-trailing-cr Program.cs "$sample" | grep -c '^[<>]' || true)
    ((changes >= 1 && changes <= 10)) || fail "the first job changes $changes lines of the template"
    cp "$sample" Program.cs
    echo "the first job needs $changes more lines than the template"
}

install() {
    pack packages "$root"/Api/Clients/{Client,AspNetCore,Supervisor,Local}/*.csproj
    follow_readme "$work/packages"

    # A developer's job store must not be deployed over the real one.
    mkdir -p data/jobs/node1/data/store/1
    echo '{}' > data/jobs/node1/data/store/1/0.json
    dotnet publish -o published -warnaserror --nologo -v quiet -p:NuGetAudit=false
    [ ! -e published/data ] || fail 'the job store was published'
    grep -q '^ZoneTree' published/time-machine-node/portable/THIRD-PARTY-NOTICES.txt ||
        fail 'the node lacks its notices'
}

# start_application LOG COMMAND...: sets pid.
start_application() {
    : > "$1"
    "${@:2}" --urls "$url" >> "$1" 2>&1 &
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

# refuses MOUNT_OPTIONS CAUSE: the application must not start on such a file system.
refuses() {
    mkdir -p data
    # shellcheck disable=SC2016 # The inner shell expands its arguments.
    local start='mount -t tmpfs -o "$1" test data && timeout --preserve-status 10m dotnet Hello.dll --urls "$2"'
    if unshare --map-root-user --mount bash -c "$start" bash "$1" "$url" > refused.log 2>&1; then
        fail "the application has started with $1"
    fi

    grep -q "is not running. $2" refused.log || fail "the cause '$2' is not in: $(< refused.log)"
}

# dotnet watch ignores the files that are no items of the project. The running node's store lies in its folder.
check_watch() {
    local items
    mkdir -p ../Settings
    touch ../Settings/watched.txt
    items=$(dotnet msbuild ../Hello.csproj -getItem:None,Content -p:DotNetWatchBuild=true | grep '"Identity"')
    [[ $items == *Settings/watched.txt* ]] || fail 'dotnet watch ignores a file of the application'
    ! grep published/data/ <<< "$items" || fail 'dotnet watch reacts to these files of the store'
}

use() {
    cd Hello/published
    if unshare --map-root-user --mount true; then
        refuses ro 'Read-only file system'
        refuses size=1m 'The disk is full.* has ended with status 5'
    else
        echo 'SKIPPED: a read-only and a full directory need a mount namespace'
    fi

    start_application first.log dotnet Hello.dll
    curl --silent --fail --noproxy '*' -X POST "$url/greet/Ada" > /dev/null
    wait_for "$pid" first.log 'Hello, Ada'
    grep -q 'runtimes/.*/TimeMachine.Client.dll' "/proc/$pid/maps" || fail 'the client is not the precompiled one'
    check_watch

    # A stopped application cannot run the job, however late the kill comes.
    kill -STOP "$pid"
    curl --silent --fail --noproxy '*' -H @data/jobs/key "$(< data/jobs/address)/job/default/greeting" \
        --json '{"delay_ms":3000,"route":"greeting","meta":{"name":"Grace"}}' > /dev/null
    kill_application

    # The second start takes the node that other platforms get.
    find time-machine-node -mindepth 1 -maxdepth 1 ! -name portable -exec rm -r {} +
    start_application second.log dotnet Hello.dll
    wait_for "$pid" second.log 'Hello, Grace'
    if grep -qF -- "$(cut -d ' ' -f 3 data/jobs/key)" first.log second.log; then
        fail 'the key is in the log'
    fi

    kill_application
    echo 'ran a job on a local node, and another one after a kill'
}

targets() {
    follow_readme "$1"
    dotnet publish -o single --use-current-runtime --self-contained -p:PublishSingleFile=true --nologo -v quiet \
        -p:NuGetAudit=false
    local platform
    for platform in win-x86 linux-arm; do
        [[ $(warnings_for "$platform") == *"TM0002"*"cannot run on $platform."* ]] || fail "$platform gets no warning"
    done
    for platform in win-arm64 linux-musl-x64; do
        [[ -z $(warnings_for "$platform") ]] || fail "$platform gets a warning"
    done

    cd single
    start_application single.log env PATH=/nonexistent ./Hello
    grep -q 'time-machine-node/runtime/shared' "/proc/$(pgrep --parent "$pid")/maps" ||
        fail 'the node of a self-contained application needs an installed .NET'
    echo 'started a self-contained application'
}

"$1" "${@:3}"
