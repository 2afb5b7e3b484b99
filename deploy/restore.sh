#!/usr/bin/env bash
# usage: restore.sh FILE [--db DATABASE] [--overdue send|expire|TIME] [--merge] [--cancelled] [--stayed-paused|--stayed-stopped] [--ignore-limits]
#        restore.sh --resume FILE [--db DATABASE]
#
# Restores a backup into the running cluster, all of it or one database. All restored routes are paused; --resume resumes
# those that were active. --overdue says what happens to jobs that are overdue: without it, the script asks.
# --merge allows a cluster that has databases already; jobs and limits that exist stay as they are. With --cancelled,
# jobs that were cancelled after the backup come back. --stayed-paused states that the paused routes of the backup have sent
# nothing since it began, so that their overdue jobs do not count as attempted. --stayed-stopped does this for all routes.
# A cluster that is in use takes only what the limits of its databases allow, unless you add --ignore-limits.

set -euo pipefail
# shellcheck source=deploy/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

[[ $# -ge 1 && $1 != -h && $1 != --help ]] || usage
[[ $1 != --resume ]] || exec_tm_here backup resume "${@:2}"
exec_tm_here backup restore "$@"
