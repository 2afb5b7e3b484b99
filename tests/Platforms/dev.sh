# shellcheck shell=bash
# Runs 'tm dev' for a test. The caller's directory is a temporary one.

fail() {
    echo "FAILED: $*" >&2
    exit 1
}

# wait_for PID FILE TEXT: waits until a process has written the text to the file.
wait_for() {
    local end=$((SECONDS + ${WAIT_SECONDS_MAX:-600}))
    until grep -qsF "$3" "$2"; do
        if ! kill -0 "$1" 2> /dev/null || ((SECONDS >= end)); then
            fail "'$3' did not appear in: $(< "$2")"
        fi
        sleep 0.2
    done
}

# start_dev PORT TM...: starts one node on four ports, sets dev_pid, and exports the node's address and key.
start_dev() {
    unset "${!TIME_MACHINE_@}" "${!OTEL_@}"
    export TIME_MACHINE_PROFILES=profiles.json
    : > dev.log
    "${@:2}" dev --data data --port "$1" --listen-port "$(($1 + 3))" < /dev/null >> dev.log 2>&1 &
    dev_pid=$!
    wait_for "$dev_pid" dev.log 'Try this'
    TIME_MACHINE_KEY=$(awk '/API key/ { print $3 }' dev.log)
    export TIME_MACHINE_KEY TIME_MACHINE_URLS=http://127.0.0.1:$1
}
