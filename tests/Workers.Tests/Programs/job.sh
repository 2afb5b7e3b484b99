#!/bin/sh
# The command of 'tm work' in the scenarios. ../README.md describes its variables, steps and events.

# The directory disappears with the scenario, so no process outlives it.
wait_for() { until [ -e "$1" ] || [ ! -d "$PWD" ]; do sleep 0.1; done; }

# Like many scripts, this one ends with status 0 after a signal, and does nothing if its input lacks a line end.
trap 'echo "@told $TM_JOB_ID"; exit 0' TERM
read -r meta || [ "$meta" != '"line"' ] || exit 0
echo "@began $TM_JOB_ID ${TM_JOB_PROGRESS:-null}"

meta=${meta#\"}
for step in ${meta%\"}; do
    value=${step#*:}
    case ${step%%:*} in
        pass | line) ;;
        once) [ ! -e "$TM_JOB_ID.ran" ] || exit 0; : > "$TM_JOB_ID.ran" ;;
        only) [ "$value" = "$SCENARIO_NAME" ] || exit 0 ;;
        sleep) sleep "$value" ;;
        wait | loop | block) wait_for "$value" ;;
        hang) trap '' TERM; wait_for "$value" ;;
        progress) echo "$value" > "$TM_JOB_PROGRESS_FILE" ;;
        pipe) while [ -d "$PWD" ]; do echo x; sleep 0.1; done 2> /dev/null | head -n 1 > /dev/null ;;
        child) wait_for "$value" & echo "@child $TM_JOB_ID $!" ;;
        pid) echo "@pid $TM_JOB_ID $$" ;;
        fail) echo 'the order has failed; the card was declined' >&2; exit 1 ;;
        odd) printf '\377\000\376' >&2; kill -KILL $$ ;;
        never) echo 'the order is gone' >&2; exit 65 ;;
        postpone) exit 75 ;;
        decline) exit 69 ;;
        *) echo 'The step is unknown.' >&2; exit 1 ;;
    esac
done
echo "@finished $TM_JOB_ID"
