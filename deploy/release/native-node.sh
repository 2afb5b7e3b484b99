#!/usr/bin/env bash
# usage: native-node.sh PLATFORM DIRECTORY [OPTION OF dotnet publish]...
#
# Compiles the local node with Native AOT for this machine's PLATFORM, such as linux-x64, and checks that it starts.
# It needs the .NET 11 SDK and a C compiler.

set -euo pipefail
[[ $# -ge 2 ]] || { sed -n '2s/^# //p' "$0" >&2; exit 2; }
root=$(dirname "${BASH_SOURCE[0]}")/../..
program=$2/TimeMachine.LocalNode

dotnet publish "$root/Silo/Local" -c Release -r "$1" -p:Native=true -o "$2" --nologo -v quiet "${@:3}"
"$program" --help > /dev/null

if [[ $1 == linux-* ]]; then
    promised=$(grep -oP 'GlibcMin = new\(\K2, \d+' "$root/Api/Clients/Supervisor/Platform/NativePlatform.cs")
    needed=$(objdump -T "$program" | grep -oP 'GLIBC_2\.\K\d+' | sort -n | tail -n 1)
    if ((needed > ${promised#2, })); then
        echo "The program needs glibc 2.$needed, which is later than NativePlatform.cs says." >&2
        exit 1
    fi
fi
