#!/usr/bin/env bash
# Builds an application with thirty job types from the packed files, and runs it.
# Usage: many-types.sh install DIRECTORY PACKAGES VERSION, then many-types.sh use DIRECTORY
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
source "$root/tests/Platforms/dev.sh"
[[ $# -ge 2 && $1 =~ ^(install|use)$ ]] || fail 'usage: many-types.sh install|use DIRECTORY [PACKAGES VERSION]'
mkdir -p "$2"
cd "$2"

install() {
    dotnet new web --name ManyTypes --output . --no-restore --no-update-check > /dev/null
    echo "<configuration><packageSources><add key='ours' value='$1' /></packageSources></configuration>" > nuget.config
    dotnet add package TimeMachine.Local --version "$2" > add.log || fail "$(< add.log)"
    cp "$root"/tests/Platforms/ManyTypes/*.cs .
    dotnet build -o out --no-restore -warnaserror --nologo -v quiet
}

use() {
    unset "${!TimeMachine__@}"
    timeout 1200 dotnet out/ManyTypes.dll > run.log 2>&1 || fail "$(< run.log)"
    sed -n 's/^result: //p' run.log
}

"$1" "${@:3}"
