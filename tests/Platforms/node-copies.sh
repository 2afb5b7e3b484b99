#!/usr/bin/env bash
# Publishes an application for each platform, and checks which copies of the local node it gets. It runs none of them.
# Usage: node-copies.sh PACKAGES
#   PACKAGES  a directory with one version of TimeMachine.Local with the native node for linux-x64, of its packages
#             for other platforms, and of ours that it needs
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
source "$root/tests/Platforms/dev.sh"
[[ $# = 1 && -d $1 ]] || fail 'usage: node-copies.sh PACKAGES'
packages=$(realpath "$1") work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
package=$(echo "$packages"/TimeMachine.Local.[0-9]*.nupkg)
version=$(basename "${package##*/TimeMachine.Local.}" .nupkg)

# The packages may have the version of an earlier run, so they must not enter the machine's cache.
export NUGET_FALLBACK_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} NUGET_PACKAGES=$work/cache

# The field Machine of a library's header. In precompiled code, it also names the operating system.
declare -A machines=([portable]=014c [win-x64]=8664 [linux-x64]=fd1d [linux-arm64]=d11d [osx-arm64]=ec20)
declare -A sqlite=(
    [portable]='linux-arm64 linux-musl-arm64 linux-musl-x64 linux-x64 osx-arm64 osx-x64 win-arm64 win-x64'
    [win-x64]=win-x64 [linux-x64]='linux-musl-x64 linux-x64' [linux-arm64]='linux-arm64 linux-musl-arm64'
    [osx-arm64]=osx-arm64)

names_in() (cd "$1" && echo *)
files_in() (cd "$1" && find . -type f ! -path './runtimes/*' ! -path './native/*' | sort)
machine_of() { od -An -tx2 -N2 -j $(($(od -An -tu4 -N4 -j60 "$1") + 4)) "$1" | tr -d ' '; }

# use_packages NAME/VERSION...
use_packages() {
    local name
    echo "== $*"
    for name in "$@"; do
        echo "<PackageReference Include='${name%/*}' Version='${name#*/}' />"
    done | sed '1i <Project><ItemGroup>' | sed '$a </ItemGroup></Project>' > app/Directory.Build.props
}

# expect RID COPIES: publishes for a platform, or for any if RID is empty.
expect() {
    local copy folder=$work/out/time-machine-node
    rm -rf out
    dotnet publish app ${1:+-r "$1"} -o out --no-self-contained -p:UseAppHost=false -p:NuGetAudit=false \
        -warnaserror -warnNotAsError:NU1608 > publish.log || fail "$(< publish.log)"
    [[ $(names_in "$folder") == "$2" ]] || fail "${1:-any platform} gets $(names_in "$folder") instead of $2"
    for copy in $2; do
        [[ $(machine_of "$folder/$copy/TimeMachine.Core.dll") == "${machines[$copy]}" ]] || fail "$copy has other code"
        [[ $(names_in "$folder/$copy/runtimes") == "${sqlite[$copy]}" ]] || fail "$copy has SQLite for other platforms"
        diff <(files_in "cache/timemachine.local/$version/tools/portable") <(files_in "$folder/$copy") ||
            fail "$copy has other files than the portable node"
    done
    echo "${1:-any platform} gets $2"
}

mkdir app older
echo "<Project Sdk='Microsoft.NET.Sdk.Web'><PropertyGroup><TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings></PropertyGroup></Project>" > app/Hello.csproj
cp "$root/docs/samples/clients/FirstJob.cs" app
echo "<configuration><packageSources><add key='ours' value='$packages' /><add key='older' value='older' />
    </packageSources></configuration>" > nuget.config

use_packages "TimeMachine.Local/$version"
expect '' 'linux-x64 portable'
diff -r "cache/timemachine.local/$version/tools/linux-x64/native" out/time-machine-node/linux-x64/native ||
    fail 'the native node is missing'
[[ $(stat -c %a out/time-machine-node/linux-x64/native/TimeMachine.LocalNode) == 7?[57] ]] ||
    fail 'another user cannot run the native node'
expect linux-musl-x64 linux-x64
[[ ! -e out/time-machine-node/linux-x64/native ]] || fail 'musl gets the native node'
expect win-x64 portable

use_packages TimeMachine.Local.{win-x64,osx-arm64,linux-arm64}"/$version"
expect '' 'linux-arm64 linux-x64 osx-arm64 portable win-x64'
for platform in win-x64 osx-arm64 linux-arm64; do
    expect "$platform" "$platform"
done
expect win-arm64 portable

# An update of TimeMachine.Local alone must not mix the libraries of two versions.
python3 -m zipfile -e "$packages/TimeMachine.Local.win-x64.$version.nupkg" unpacked
sed -i "s/$version/0.0.0-older/" unpacked/*.nuspec
(cd unpacked && python3 -m zipfile -c ../older/TimeMachine.Local.win-x64.0.0.0-older.nupkg ./*)
use_packages "TimeMachine.Local/$version" TimeMachine.Local.win-x64/0.0.0-older
expect win-x64 portable
grep -q NU1608 publish.log || fail 'the older package gets no warning'
