# Shared by the scripts in this folder; not run by itself. Variables that change what they do: TIME_MACHINE_DATA (the
# directory of the cluster), TIME_MACHINE_REST_PORT, TIME_MACHINE_SILO_PORT and TIME_MACHINE_GATEWAY_PORT (of node1; the
# others count up), TIME_MACHINE_RECIPIENT_PORT (of the demo's recipient), TIME_MACHINE_KEY (of the REST
# interface; data/key by default), TIME_MACHINE_CONFIGURATION (release or debug).
# shellcheck shell=bash

if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 404)); then
    echo "${0##*/}: bash 4.4 or newer is needed, but this is $BASH_VERSION. On macOS: brew install bash" >&2
    exit 2
fi

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
data=${TIME_MACHINE_DATA:-$root/data}
[[ $data == /* ]] || data=$PWD/$data
base_rest=${TIME_MACHINE_REST_PORT:-8001}
base_silo=${TIME_MACHINE_SILO_PORT:-11111}
base_gateway=${TIME_MACHINE_GATEWAY_PORT:-30001}
recipient_port=${TIME_MACHINE_RECIPIENT_PORT:-9000}
recipient_secret=whsec_dGltZS1tYWNoaW5lLWRlbW8tc2VjcmV0
nodes_max=99
ready_seconds_max=120
stop_seconds_max=60
configuration=${TIME_MACHINE_CONFIGURATION:-release}
built=$root/artifacts/bin/TimeMachine.Cli/$configuration
compiled=$root/artifacts/publish/TimeMachine.Cli
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false

is_terminal() { [[ -t 1 && ${TERM:-dumb} != dumb ]]; }

# On a terminal, each text replaces the one before. Wrapping is off meanwhile, because only one row can be erased.
show_progress() {
    if is_terminal; then
        printf '\r\e[K\e[?7l  %s\e[?7h' "$1"
    else
        echo "  $1"
    fi
}

clear_progress() {
    if is_terminal; then
        printf '\r\e[K'
    fi
}

# Runs a command of tm. On a terminal, its lines of progress, which begin with an indented number, replace each other.
fold_progress() {
    if ! is_terminal; then
        "$@"
        return
    fi
    local line
    "$@" 2>&1 | {
        while IFS= read -r line || [[ -n $line ]]; do
            if [[ $line == '  '[0-9]* ]]; then
                show_progress "${line#  }"
            else
                clear_progress
                printf '%s\n' "$line"
            fi
        done
        clear_progress
    }
    return "${PIPESTATUS[0]}"
}

fail() {
    clear_progress
    printf '%s: %s\n' "$(basename "$0")" "$*" >&2
    exit 1
}

# Prints how the script is called, which is the comment at its head, and ends with status 2.
usage() {
    [[ $# -eq 0 ]] || printf '%s: %s\n' "$(basename "$0")" "$*" >&2
    local line
    {
        read -r line
        while read -r line && [[ $line == \#* ]]; do
            line=${line#\#}
            echo "${line# }"
        done
    } < "$0" >&2
    exit 2
}

need_dotnet() {
    command -v dotnet > /dev/null || fail 'dotnet is not found: install the .NET 11 SDK'
}

need_count() {
    [[ $1 =~ ^[1-9][0-9]?$ && $1 -le $nodes_max ]] || usage "'$1' is no number of nodes: allowed is 1 to $nodes_max"
}

need_node_name() {
    [[ $1 =~ ^node[1-9][0-9]?$ ]] || usage "'$1' is no node: allowed is node1 to node$nodes_max"
}

# Builds tm, which contains the node.
build() {
    if [[ $configuration == release ]]; then
        # Both are compiled to machine code, so that they start sooner and the first jobs are not late.
        # This build skips the generics that an installation compiles, because they take minutes.
        # The compilers run briefly, so profiling their code only costs time.
        try_build 'the node and tm' env DOTNET_TieredPGO=0 \
            dotnet publish -c Release "$root/deploy/Cli" --use-current-runtime \
            --no-self-contained -p:PublishReadyToRun=true -p:PublishReadyToRunCrossgen2ExtraArgs= \
            -p:RunAnalyzers=false -p:SatelliteResourceLanguages=en \
            "-p:CustomAfterMicrosoftCommonTargets=$root/deploy/local-build.targets" -o "$compiled" --nologo
        touch "$compiled/TimeMachine.Cli.dll"
    else
        try_build 'the node and tm' dotnet build -c "${configuration^}" "$root/deploy/Cli" --nologo
    fi
}

# try_build NAME COMMAND...: prints the output only if the command fails.
try_build() {
    local name=$1 log
    log=$(mktemp)
    shift
    if ! with_progress "building $name" "$log" "$@"; then
        cat "$log" >&2
        rm -f "$log"
        fail "the build of $name has failed"
    fi
    echo "built $name"
    rm -f "$log"
}

# The directory of the programs that were built last, here or by 'dotnet build'.
programs() {
    local mark=$compiled/TimeMachine.Cli.dll
    if [[ $configuration != release || ! -f $mark ]]; then
        echo "$built"
    elif [[ -f $built/TimeMachine.Cli.dll && -n $(find "$built" -name 'TimeMachine.*.dll' -newer "$mark" -print -quit) ]]; then
        echo "$built"
    else
        echo "$compiled"
    fi
}

silo_dll() { echo "$(programs)/TimeMachine.Silo.dll"; }

tm_dll() { echo "$(programs)/TimeMachine.Cli.dll"; }

# with_progress TEXT LOG COMMAND...: runs a command with its output in a file, and reports progress every 3 seconds.
with_progress() {
    local text=$1 log=$2 start=$SECONDS printed=$SECONDS pid
    shift 2
    "$@" > "$log" 2>&1 &
    pid=$!
    trap 'kill "$pid" 2> /dev/null; clear_progress; exit 130' INT TERM
    show_progress "$text"
    while kill -0 "$pid" 2> /dev/null; do
        sleep 0.2
        if ((SECONDS - printed >= 3)); then
            printed=$SECONDS
            show_progress "$text: $((SECONDS - start)) s"
        fi
    done
    trap - INT TERM
    clear_progress
    wait "$pid"
}

# Replaces this process with tm. Unless TIME_MACHINE_URLS names a cluster, tm uses the nodes of this machine and their key.
exec_tm() {
    local i
    need_dotnet
    [[ -f $(tm_dll) ]] || build >&2
    if [[ -z ${TIME_MACHINE_URLS:-} ]]; then
        for i in $(node_numbers); do
            TIME_MACHINE_URLS+=" $(rest_url "$i")"
        done
        [[ -n ${TIME_MACHINE_KEY:-} || ! -f $data/key ]] || TIME_MACHINE_KEY=$(< "$data/key")
        export TIME_MACHINE_URLS TIME_MACHINE_KEY
    fi
    exec dotnet "$(tm_dll)" "$@"
}

# Like exec_tm, but never for the cluster of a profile.
exec_tm_here() {
    [[ -n ${TIME_MACHINE_URLS:-}$(node_numbers) ]] || fail "there is no cluster in $data, and TIME_MACHINE_URLS names none"
    unset TIME_MACHINE_PROFILE
    exec_tm "$@"
}

# Runs tm for the nodes of this machine, whatever cluster the user's variables name.
tm() { (unset TIME_MACHINE_URLS TIME_MACHINE_PROFILE && exec_tm "$@"); }

rest_port() { echo $((base_rest + $1 - 1)); }

rest_url() { echo "http://127.0.0.1:$(rest_port "$1")"; }

# The HTTP status of a GET on a port of this machine; 000 if nobody answers.
http_status() {
    local port=$1 path=$2 line=
    {
        printf 'GET %s HTTP/1.0\r\n\r\n' "$path" >&3
        read -r -t 5 line <&3
    } 2> /dev/null 3<> "/dev/tcp/127.0.0.1/$port" || true
    if [[ $line =~ ^HTTP/1\.[01]\ ([0-9]{3}) ]]; then
        printf '%s' "${BASH_REMATCH[1]}"
    else
        printf '000'
    fi
}

# The numbers of the nodes that have a directory, one a line, ascending.
node_numbers() {
    local directory
    for directory in "$data"/node[1-9] "$data"/node[1-9][0-9]; do
        [[ ! -d $directory ]] || echo "${directory##*/node}"
    done
}

# The command line of a process; nothing if there is none.
arguments_of() {
    local words=()
    if [[ -d /proc/self ]]; then
        [[ ! -r /proc/$1/cmdline ]] || mapfile -d '' -t words < "/proc/$1/cmdline"
        echo "${words[*]}"
    else
        ps -p "$1" -o args= || true
    fi
} 2> /dev/null

# The process id in a file of a node's directory, if that process has this word in its command line; else nothing. A
# number alone may be another process's by now.
living() {
    local file=$data/node$1/$2 word=$3 pid
    [[ -f $file ]] || return 0
    pid=$(< "$file")
    if [[ $(arguments_of "$pid") == *"$word"*"$data/node$1/"* ]]; then
        echo "$pid"
    fi
}

supervisor_of() { living "$1" supervise.pid supervise.sh; }

process_of() { living "$1" node.pid TimeMachine.Silo.dll; }

# The process that prints webhooks, if it runs.
recipient_process() {
    local file=$data/recipient.pid pid
    [[ -f $file ]] || return 0
    pid=$(< "$file")
    if [[ $(arguments_of "$pid") == *" listen "*"$data/recipient.log"* ]]; then
        echo "$pid"
    fi
}

# Starts a recipient that prints each webhook to this terminal, if there is one, and to recipient.log.
start_recipient() {
    stop_recipient
    local screen=/dev/null log=$data/recipient.log
    [[ ! -t 1 ]] || screen=/dev/stdout
    : > "$log"
    dotnet "$(tm_dll)" listen --port "$recipient_port" --secret "$recipient_secret" --log "$log" \
        > "$screen" 2> "$log.err" < /dev/null &
    local pid=$! end=$((SECONDS + 30))
    echo "$pid" > "$data/recipient.pid"
    until [[ -s $log ]]; do
        if ! kill -0 "$pid" 2> /dev/null || ((SECONDS >= end)); then
            fail "the recipient cannot use port $recipient_port (TIME_MACHINE_RECIPIENT_PORT): $(head -n 1 "$log.err")"
        fi
        sleep 0.1
    done
    disown "$pid"
}

stop_recipient() {
    local pid end=$((SECONDS + 10))
    for pid in $(recipient_process); do
        kill -TERM "$pid" 2> /dev/null || true
    done
    while [[ -n $(recipient_process) ]]; do
        ((SECONDS < end)) || kill -KILL "$(recipient_process)" 2> /dev/null || true
        sleep 0.1
    done
    rm -f "$data/recipient.pid"
}

# Ends if a port of a node that does not run is in use by another program.
need_free_ports() {
    local i port
    for i in "$@"; do
        [[ -z $(supervisor_of "$i")$(process_of "$i") ]] || continue
        for port in $((base_rest + i - 1)) $((base_silo + i - 1)) $((base_gateway + i - 1)); do
            if (: < "/dev/tcp/127.0.0.1/$port") 2> /dev/null; then
                fail "port $port is in use by another program; variables choose other ports: see $root/deploy/lib.sh"
            fi
        done
    done
}

# start_node NUMBER [SETTING...]
start_node() {
    local i=$1 directory=$data/node$1
    shift
    [[ -z $(supervisor_of "$i") ]] || return 0
    [[ -z $(process_of "$i") ]] || fail "node$i runs without its supervisor: stop-cluster.sh ends it"
    (umask 077 && mkdir -p "$directory"/{data,raft} && touch "$directory/node.log")
    # These nodes are for trials, so they may be on a container's temporary disk.
    DOTNET_ENVIRONMENT=${DOTNET_ENVIRONMENT:-Development} \
        SUPERVISE_PID_FILE=$directory/node.pid SUPERVISE_LOG_FILE=$directory/node.log \
        nohup "$root/deploy/supervise.sh" dotnet "$(silo_dll)" \
        --config "$data/cluster.json" \
        "--Node:Name=node$i" "--Node:DataDirectory=$directory/data" "--Node:LogDirectory=$directory/raft" \
        "--Listen:SiloPort=$((base_silo + i - 1))" "--Listen:GatewayPort=$((base_gateway + i - 1))" \
        "--Listen:RestPort=$(rest_port "$i")" "$@" >> "$directory/node.log" 2>&1 < /dev/null &
    local pid=$! end=$((SECONDS + 5))
    echo "$pid" > "$directory/supervise.pid"
    # Until the new process is the supervisor, its number says nothing.
    while [[ -z $(supervisor_of "$i") && $SECONDS -lt $end ]] && kill -0 "$pid" 2> /dev/null; do
        sleep 0.02
    done
}

# wait_for_status NUMBER PATH: waits until the node answers a GET with 200.
wait_for_status() {
    local i=$1 path=$2 start=$SECONDS printed=$SECONDS end=$((SECONDS + ready_seconds_max)) doing progress progress_max=-1
    local last_progress='.* converted ([0-9]+) of [^(]*[(]([0-9]+) rows'
    until [[ $(http_status "$(rest_port "$i")" "$path") == 200 ]]; do
        if [[ -z $(supervisor_of "$i") ]]; then
            clear_progress
            tail -n 20 "$data/node$i/node.log" >&2
            fail "node$i has ended; its log is $data/node$i/node.log"
        fi
        # The conversion of old data takes as long as the data needs. One that starts over gets no more time.
        doing='is starting'
        if [[ -d $data/node$i/data/migration ]]; then
            doing="converts its data (progress: $(rest_url "$i")/readyz)"
            progress=0
            if [[ $(tail -n 50 "$data/node$i/node.log") =~ $last_progress ]]; then
                progress=$((BASH_REMATCH[1] + BASH_REMATCH[2]))
            fi
            if ((progress > progress_max)); then
                progress_max=$progress end=$((SECONDS + ready_seconds_max))
            fi
        fi
        ((SECONDS < end)) || fail "node$i: $path is not 200 after $ready_seconds_max s; its log is $data/node$i/node.log"
        if ((SECONDS - printed >= 3)); then
            printed=$SECONDS
            show_progress "node$i $doing: $((SECONDS - start)) s"
        fi
        sleep 0.2
    done
    clear_progress
}

# Waits until each of these nodes is ready.
wait_ready() {
    local i
    for i in "$@"; do
        wait_for_status "$i" /readyz
    done
}

# Stops these nodes with their supervisors; a node that does not stop in time is ended by force.
stop_nodes() {
    local i pid end=$((SECONDS + stop_seconds_max))
    for i in "$@"; do
        for pid in $(supervisor_of "$i") $(process_of "$i"); do
            kill -TERM "$pid" 2> /dev/null || true
        done
    done
    for i in "$@"; do
        while [[ -n $(supervisor_of "$i")$(process_of "$i") ]]; do
            if ((SECONDS >= end)); then
                printf 'node%s does not stop: it is ended by force\n' "$i" >&2
                for pid in $(supervisor_of "$i") $(process_of "$i"); do
                    kill -KILL "$pid" 2> /dev/null || true
                done
                end=$((SECONDS + 5))
            fi
            sleep 0.1
        done
        rm -f "$data/node$i/supervise.pid" "$data/node$i/node.pid"
    done
}

# Waits until these nodes and no fewer are ready and every vnode has its replicas; asks the first of them.
wait_whole() {
    fold_progress tm cluster wait --url "$(rest_url "$1")" --nodes "$#"
}

# A text as JSON has it.
json_text() {
    local text=${1//\\/\\\\}
    printf '"%s"' "${text//\"/\\\"}"
}
