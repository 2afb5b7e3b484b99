#!/usr/bin/env bash
# Publishes the README's application as DIRECTORY/published/Hello.dll, for first_start.py. Unlike first-job.sh, it
# compiles the local node as a release does, which takes minutes. REPOSITORY may be the clone of an older version.
# Usage: publish-first-job.sh REPOSITORY DIRECTORY
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
source "$root/tests/Platforms/pack.sh"
repository=$(cd "${1:?name a repository}" && pwd)
mkdir -p "${2:?name a directory}"
cd "$2"
work=$PWD
rm -rf Hello cache packages published

dotnet pack "$repository/Api/Clients/Local" -c Release -o packages "-p:PackageVersion=$version" \
    -p:WithDependencies=true -p:RunAnalyzers=false --nologo -v quiet

use_cache "$work"
dotnet new web --name Hello --no-restore --no-update-check > /dev/null
cp "$root/docs/samples/clients/FirstJob.cs" Hello/Program.cs
dotnet add Hello package TimeMachine.Local --version "$version" --no-restore > /dev/null
dotnet publish Hello -o published --source "$work/packages" -p:NuGetAudit=false --nologo -v quiet
rm -r Hello cache packages
