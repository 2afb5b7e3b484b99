#!/usr/bin/env bash
# usage: demo.sh [--jobs COUNT] [--within-seconds SECONDS]
#
# Starts a cluster of three nodes if none runs and warms it up with 500 jobs. Then it schedules 1,000 jobs that are due
# within 10 s, and checks that each of them arrives exactly once and never early: otherwise the status is not 0. COUNT is
# 1 to 10,000, SECONDS 2 to 3,600.
# Then a recipient stays on port 9000 and prints each webhook that it gets. stop-cluster.sh stops it with the nodes.

set -euo pipefail
# shellcheck source=deploy/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

case ${1:-} in -h | --help) usage ;; esac
need_dotnet
mapfile -t numbers < <(node_numbers)
first=${numbers[0]:-1}
if [[ $(http_status "$(rest_port "$first")" /readyz) != 200 ]]; then
    "$root/deploy/create-cluster.sh" "$((${#numbers[@]} > 0 ? ${#numbers[@]} : 3))"
fi
status=0
fold_progress tm demo --url "$(rest_url "$first")" "$@" || status=$?
((status < 2)) || exit "$status"
start_recipient

hook="{\"webhook_url\":\"http://127.0.0.1:$recipient_port/hook\",\"secrets\":[\"$recipient_secret\"]}"
key_file=$data/key here='to '
[[ ! -t 1 ]] || here='here and to '
[[ $PWD/data != "$data" ]] || key_file=data/key
cat << TEXT

A recipient on port $recipient_port now runs in the background. It prints each webhook $here$data/recipient.log.
These two commands create a route to it, and a job that is due in 5 seconds:

curl -H @$key_file -X PUT localhost:$(rest_port "$first")/route/demo/hook --json '$hook'
curl -H @$key_file localhost:$(rest_port "$first")/job/demo/orders --json '{"delay_ms":5000,"route":"hook","meta":{"order":42}}'

The console is at $(rest_url "$first")/console. Paste the content of $key_file there.
Swagger UI is at $(rest_url "$first")/swagger. Click Authorize there, and paste the same text.
deploy/tm --help shows the command line. deploy/stop-cluster.sh stops everything.
TEXT
exit "$status"
