#!/usr/bin/env bash
# usage: backup.sh FILE|- [DATABASE]
#        backup.sh --encryption-key
#
# Writes the jobs, routes, API keys and database limits of the running cluster to a file, or to the standard output. With DATABASE,
# only those of one database. FILE exists only when the backup is complete. It contains the data of all jobs.
#
# --encryption-key prints the key that a new cluster needs to use the credentials of routes.

set -euo pipefail
# shellcheck source=deploy/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

[[ $# -ge 1 && $# -le 2 ]] || usage 'which file?'
[[ $1 != --encryption-key ]] || exec_tm node encryption-key --config "$data/cluster.json"
[[ $1 == - || $1 != -* ]] || usage
exec_tm_here backup create "$1" ${2:+--db "$2"}
