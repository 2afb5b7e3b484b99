#!/usr/bin/env bash
# usage: check-health.sh [COUNT]
#
# Prints the health of each node of this machine, and its leaders and replicas. The status is 0 only if all
# COUNT nodes (default: all that have a directory) are ready and every vnode is led and has its replicas.

set -euo pipefail
# shellcheck source=deploy/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

[[ $# -le 1 ]] || usage 'too many arguments'
[[ ${1:-} != -* ]] || usage
mapfile -t numbers < <(node_numbers)
if [[ $# -eq 1 ]]; then
    need_count "$1"
    mapfile -t numbers < <(seq 1 "$1")
fi
[[ ${#numbers[@]} -gt 0 ]] || fail "there is no cluster in $data: create-cluster.sh makes one"

urls=()
for i in "${numbers[@]}"; do
    urls+=("$(rest_url "$i")")
done
status=0
tm cluster health --url "${urls[*]}" || status=1
echo
tm cluster status --url "${urls[*]}" --retry-for 1s || status=1
exit "$status"
