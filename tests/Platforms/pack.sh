# shellcheck shell=bash
# Packs the last release build for a test. The caller's directory is a temporary one.

# No cache of this machine can have this version.
version=0.0.0-test
restored=${NUGET_PACKAGES:-$HOME/.nuget/packages}

# pack OUTPUT PROJECT_FILE...
pack() {
    printf '<Project Path="%s" />\n' "${@:2}" | sed '1i <Solution>' | sed '$a </Solution>' > packed.slnx
    # Compiling the framework's generics for the local node would take minutes.
    # With one process, the order is fixed: Aspire.Hosting queries the node's project before Local publishes it.
    # MSBuild would look for the debug build of each project that the solution does not list.
    dotnet pack packed.slnx --no-build -m:1 -c Release -o "$1" "-p:PackageVersion=$version" \
        -p:PublishReadyToRunCrossgen2ExtraArgs= -p:ShouldUnsetParentConfigurationAndPlatform=false \
        -p:RunAnalyzers=false --nologo -v quiet
    rm packed.slnx
}

# use_cache DIRECTORY: keeps the packages of a test out of the machine's cache.
use_cache() { export NUGET_PACKAGES=$1/cache NUGET_FALLBACK_PACKAGES=$restored; }
