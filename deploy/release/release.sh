#!/usr/bin/env bash
# usage: release.sh VERSION
#
# Builds everything of a release into artifacts/release/VERSION, and publishes nothing:
#   nuget/     the .NET packages and the tool tm, with their symbols, and the local node for three more platforms
#   npm/       the TypeScript client
#   python/    the Python client
#   archives/  the node and tm for Linux x64, Linux arm64 and Windows x64. They need no installed .NET
#   oci/       a container image for this machine's architecture
#   helm/      the chart
#   sbom/      bills of materials for each archive, the image and the console
#
# GITHUB_REPOSITORY, such as owner/name, is the project's address. With it, the readmes of the packages link to the tag
# vVERSION there, the packages for npm and PyPI name it, and the chart names the image that the workflow publishes.
#
# NATIVE_NODES is a directory with the native local node of each platform, which only that system can compile. Without
# it, only Linux x64 gets one, compiled here.
#
# It runs on Debian or Ubuntu, and needs the .NET 11 SDK, npm, zip, Helm, Syft, and Python with build, setuptools and
# wheel. PYTHON and SYFT name other programs than python3 and syft.

set -euo pipefail
# shellcheck source=deploy/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

[[ $# -eq 1 && $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+(-(alpha|beta|rc)\.[0-9]+)?$ ]] || usage 'give a version such as 0.1.0 or 0.1.0-rc.1'
version=$1 python=${PYTHON:-python3} out=$root/artifacts/release/$1
for program in dotnet npm zip helm apt-get "$python" "${SYFT:-syft}"; do
    command -v "$program" > /dev/null || fail "$program is not installed"
done
"$python" -c 'import build, setuptools, wheel' || fail 'Python lacks a package'
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
rm -rf "$out"
mkdir -p "$out"/{nuget,npm,python,archives,oci,helm,sbom}
cd "$root"

git ls-files -z Api/Clients/{TypeScript,Python} '*README.md' | xargs -0 cp --parents -t "$work"
if [[ -n ${GITHUB_REPOSITORY:-} ]]; then
    "$python" deploy/release/link_readmes.py "$work" "https://github.com/$GITHUB_REPOSITORY/blob/v$version"
else
    echo 'GITHUB_REPOSITORY is not set, so the links in the readmes will not work on a registry'
fi

# The lock files contain the source's version, so restore without the release's.
build=("-p:ArtifactsPath=$root/artifacts/release/build" -p:ContinuousIntegrationBuild=true -p:RunAnalyzers=true
    "-p:LinkedReadmes=$work" --nologo -v quiet)

# pack PROJECT PROPERTY
pack() {
    dotnet restore "$@" --locked-mode "${build[@]}"
    dotnet pack "$@" --no-restore -c Release "-p:Version=$version" -o "$out/nuget" "${build[@]}"
}

native=() native_here=(-p:NativeNode=true)
if [[ -n ${NATIVE_NODES:-} ]]; then
    native=("-p:NativeNodes=$(realpath "$NATIVE_NODES")") native_here=("${native[@]}")
fi

echo 'NuGet packages'
for project in Grains/Core Grains/Storage Grains.Interfaces Grains Api Api/Clients/*/*.csproj deploy/Cli; do
    pack "$project" -p:NodePlatform=linux-x64 "${native_here[@]}"
done
for platform in win-x64 osx-arm64 linux-arm64; do
    echo "local node for $platform"
    pack Api/Clients/Local "-p:PlatformPackage=$platform" "${native[@]}"
done
tests/Platforms/node-copies.sh "$out/nuget"

for platform in linux-x64 linux-arm64 win-x64; do
    echo "archive for $platform"
    name=time-machine-$version-$platform
    dotnet publish deploy/Cli -c Release -r "$platform" --self-contained -p:PublishReadyToRun=true \
        "-p:Version=$version" -o "$work/$name" "${build[@]}"
    cp README.md CHANGELOG.md "$work/$name"
    if [[ $platform == win-* ]]; then
        mv "$work/$name/TimeMachine.Cli.exe" "$work/$name/tm.exe"
        (cd "$work" && zip -qr "$out/archives/$name.zip" "$name")
    else
        mv "$work/$name/TimeMachine.Cli" "$work/$name/tm"
        tar -C "$work" --owner 0 --group 0 -czf "$out/archives/$name.tar.gz" "$name"
    fi
    deploy/release/sbom.sh "dir:$work/$name" "$out/sbom/$name.cdx.json" \
        ZoneTree "runtimepack.Microsoft.NETCore.App.Runtime.$platform"
done
deploy/release/sbom.sh file:Api/Console/package-lock.json "$out/sbom/time-machine-$version-console.cdx.json" preact

echo 'container image'
architecture=$(dpkg --print-architecture)
deploy/release/oci.sh "$work/time-machine-$version-linux-${architecture/amd64/x64}" "$version" \
    "$out/oci/time-machine-$version-$architecture.oci.tar"
deploy/release/sbom.sh "oci-archive:$out/oci/time-machine-$version-$architecture.oci.tar" \
    "$out/sbom/time-machine-$version-image-$architecture.cdx.json" ZoneTree libc6

echo 'Helm chart'
cp -rL deploy/helm/time-machine "$work/chart"
if [[ -n ${GITHUB_REPOSITORY:-} ]]; then
    image=ghcr.io/${GITHUB_REPOSITORY,,}
    sed -i "/^image:/,/^$/ s|^  repository: .*|  repository: $image|" "$work/chart/values.yaml"
    grep -qxF "  repository: $image" "$work/chart/values.yaml" || fail 'values.yaml has no image.repository'
fi
helm package "$work/chart" --version "$version" --app-version "$version" --destination "$out/helm"

echo 'TypeScript and Python clients'
cd "$work/Api/Clients/TypeScript"
npm ci --silent --no-audit --no-fund
npm version --silent --no-git-tag-version --allow-same-version "$version"
# npm accepts a trusted publisher only if the package names the workflow's repository.
[[ -z ${GITHUB_REPOSITORY:-} ]] || npm pkg set repository.type=git repository.directory=Api/Clients/TypeScript \
    "repository.url=git+https://github.com/$GITHUB_REPOSITORY.git"
npm pack --silent --pack-destination "$out/npm"
cd ../Python
sed -i "s/^version = .*/version = \"$version\"/" pyproject.toml
sed -i "s/^VERSION = .*/VERSION = \"$version\"/" time_machine_client/version.py
[[ -z ${GITHUB_REPOSITORY:-} ]] ||
    printf '\n[project.urls]\nRepository = "https://github.com/%s"\n' "$GITHUB_REPOSITORY" >> pyproject.toml
"$python" -m build --no-isolation --outdir "$out/python" > "$work/python.log" || fail "$(< "$work/python.log")"

cd "$out"
find nuget npm python archives oci helm sbom -type f | sort | xargs sha256sum > SHA256SUMS
echo "$(wc -l < SHA256SUMS) files are in $out"
