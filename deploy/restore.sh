#!/usr/bin/env bash
# usage: restore.sh FILE [--db DATABASE] [--overdue send|expire|TIME] [--merge] [--replace-routes] [--cancelled] [--stayed-paused|--stayed-stopped] [--ignore-limits]
#        restore.sh --resume FILE [--db DATABASE]
#
# Restores a backup into the running cluster, all of it or one database. All restored routes are paused; --resume resumes
# those that were active. --overdue says what happens to jobs that are overdue: without it, the script asks.
# --merge allows a cluster that is in use: its records stay as they are, and missing jobs come back in doubt.
# docs/backup.md explains the other options.

set -euo pipefail
# shellcheck source=deploy/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

[[ $# -ge 1 && $1 != -h && $1 != --help ]] || usage
[[ $1 != --resume ]] || exec_tm_here backup resume "${@:2}"
exec_tm_here backup restore "$@"
