#!/usr/bin/env bash
# Packs TimeMachine.Local from this checkout, and publishes the application of the benchmark "local" with that package:
# once with the native node, and once with the ReadyToRun node.
# Usage: tests/Benchmarks/Peers/Web/publish.sh [OPTION OF dotnet pack]...
set -euo pipefail
cd "$(dirname "$0")/../../../.."
project=tests/Benchmarks/Peers/Web
version=0.0.0-benchmark
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# publish NAME OPTION...
publish() {
    local work=$scratch/$1 out=$PWD/artifacts/local/$1
    dotnet pack Api/Clients/Local -c Release -o "$work/packages" -p:WithDependencies=true "-p:PackageVersion=$version" \
        -p:RunAnalyzers=false "${@:2}"

    # The machine's cache would keep the first package of this version for all later commits.
    env "NUGET_FALLBACK_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages}" "NUGET_PACKAGES=$work/cache" \
        dotnet publish "$project" -c Release -o "$out" "-p:LocalVersion=$version" -p:RunAnalyzers=false \
        "-p:RestoreAdditionalProjectSources=$work/packages" "-p:ArtifactsPath=$work/artifacts" \
        "-p:NuGetLockFilePath=$work/packages.lock.json" -p:RestoreLockedMode=false
}

dotnet restore "$project"
rm -rf artifacts/local
publish ready-to-run "$@"
publish native -p:NativeNode=true "$@"
