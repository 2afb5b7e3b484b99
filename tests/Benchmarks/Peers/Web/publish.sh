#!/usr/bin/env bash
# Packs TimeMachine.Local from this checkout, and publishes the application of the benchmark "local" with that package.
# Usage: tests/Benchmarks/Peers/Web/publish.sh [OPTION OF dotnet pack]...
set -euo pipefail
cd "$(dirname "$0")/../../../.."
project=tests/Benchmarks/Peers/Web
out=$PWD/artifacts/local
version=0.0.0-benchmark
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

dotnet restore "$project"
dotnet pack Api/Clients/Local -c Release -o "$work/packages" -p:WithDependencies=true "-p:PackageVersion=$version" \
    -p:RunAnalyzers=false "$@"

# The machine's cache would keep the first package of this version for all later commits.
export NUGET_FALLBACK_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages}
export NUGET_PACKAGES=$work/cache
rm -rf "$out"
dotnet publish "$project" -c Release -o "$out" "-p:LocalVersion=$version" -p:RunAnalyzers=false \
    "-p:RestoreAdditionalProjectSources=$work/packages" "-p:ArtifactsPath=$work/artifacts" \
    "-p:NuGetLockFilePath=$work/packages.lock.json" -p:RestoreLockedMode=false
