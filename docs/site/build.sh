#!/usr/bin/env bash
# Builds the manual and the references into artifacts/site/html. A broken link fails the build.
# Usage: docs/site/build.sh [--no-build]   With --no-build, it uses the assemblies of the last release build.
# It needs the .NET 11 SDK, Python 3.11, npm and git.
set -euo pipefail
cd "$(dirname "$0")/../.."
source .ci/tools.sh

case $* in
    '') dotnet build -c Release -p:RunAnalyzers=false ;;
    --no-build) ;;
    *) echo 'Usage: docs/site/build.sh [--no-build]' >&2; exit 2 ;;
esac
npm_install docs/site
cd docs/site
dotnet tool restore
python3 generate.py
