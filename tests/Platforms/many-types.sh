#!/usr/bin/env bash
# Builds an application with thirty job types from the packed files, and runs it.
# Usage: many-types.sh DIRECTORY PACKAGES VERSION
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
source "$root/tests/Platforms/dev.sh"
[ $# = 3 ] || fail 'usage: many-types.sh DIRECTORY PACKAGES VERSION'
mkdir -p "$1"
cd "$1"

dotnet new web --name ManyTypes --output . --no-restore --no-update-check > /dev/null
echo "<configuration><packageSources><add key='ours' value='$2' /></packageSources></configuration>" > nuget.config
dotnet add package TimeMachine.Local --version "$3" > add.log || fail "$(< add.log)"
cp "$root"/tests/Platforms/ManyTypes/*.cs .
dotnet build -o out --no-restore -warnaserror --nologo -v quiet

unset "${!TimeMachine__@}"
timeout --signal KILL 1200 dotnet out/ManyTypes.dll > run.log 2>&1 || fail "$(< run.log)"
sed -n 's/^result: //p' run.log
