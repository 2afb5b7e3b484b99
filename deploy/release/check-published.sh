#!/usr/bin/env bash
# usage: check-published.sh DIRECTORY VERSION NUGET_URL NPM_URL PYPI_URL SECONDS
#
# Waits until the registries offer each package that release.sh has built into DIRECTORY. After SECONDS, it fails and
# names the missing ones. A push can succeed without publishing: NuGet's client skips a reserved name as a duplicate.
# The addresses are those of NuGet's package content, npm's registry and PyPI's simple index.

set -euo pipefail
# shellcheck source=deploy/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

[[ $# -eq 6 && $6 =~ ^(0|[1-9][0-9]*)$ ]] || usage 'give six arguments, of which the last is a number'
version=$2 nuget=$3 npm=$4 pypi=$5 deadline=$((SECONDS + $6))
cd "$1"

# page_has URL TEXT
page_has() {
    local page
    page=$(curl --fail --silent --show-error --location --compressed --max-time 30 "$1") && [[ $page == *"$2"* ]]
}

is_published() {
    local file=${1#*/} name
    case $1 in
        nuget/*)
            name=${file%".$version.nupkg"}
            page_has "$nuget/${name,,}/index.json" "\"$version\""
            ;;
        npm/*) page_has "$npm/${file%"-$version.tgz"}" "/$file" ;;
        python/*)
            name=${file%%-[0-9]*}
            page_has "$pypi/${name//_/-}/" "/$file"
            ;;
    esac
}

missing=(nuget/*.nupkg npm/*.tgz python/*.whl python/*.tar.gz)
for package in "${missing[@]}"; do
    [[ -f $package ]] || fail "$1 has no $package"
done
while true; do
    for index in "${!missing[@]}"; do
        if is_published "${missing[index]}"; then
            echo "${missing[index]} has arrived"
            unset 'missing[index]'
        fi
    done
    ((${#missing[@]} > 0)) || break
    ((SECONDS < deadline)) || fail "not published: ${missing[*]}"
    sleep 5
done
