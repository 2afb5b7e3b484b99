# shellcheck shell=bash
# Functions that install what the checks need. The caller's directory is the top of the repository.

if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 404)); then
    echo "${0##*/}: bash 4.4 or newer is needed, but this is $BASH_VERSION. On macOS: brew install bash" >&2
    exit 2
fi

has() { command -v "$1" > /dev/null; }

# is_among WORD CHOICE...
is_among() {
    local choice
    for choice in "${@:2}"; do
        [ "$choice" != "$1" ] || return 0
    done
    return 1
}

# Installs Debian or Ubuntu packages, as root or through sudo. It never asks for a password.
apt_install() {
    local as_root=(env DEBIAN_FRONTEND=noninteractive)
    if [ "$(id -u)" != 0 ]; then
        as_root=(sudo --non-interactive "${as_root[@]}")
    fi
    if [ -z "${apt_is_updated:-}" ]; then
        "${as_root[@]}" apt-get update -qq || return
        apt_is_updated=true
    fi
    "${as_root[@]}" apt-get install -qq -o Dpkg::Use-Pty=0 --no-install-recommends "$@"
}

# require COMMAND PACKAGE...: installs the packages if the command is missing, and fails if it is still missing.
require() {
    has "$1" || apt_install "${@:2}" || true
    has "$1" || { echo "FAILED: $1 is missing and could not be installed. Install the package ${*:2}."; return 1; }
}

# The packages of Debian and Ubuntu are too old, so this installs nothing.
require_node() {
    has node && has npm && (($(node --print 'parseInt(process.versions.node)') >= 26)) && return
    echo 'FAILED: Node.js 26 or newer is needed, with npm. Install it from https://nodejs.org.'
    return 1
}

# Installs the packages of a directory's lock file, unless they were installed after its last change.
npm_install() {
    [ "$1/node_modules/.package-lock.json" -nt "$1/package-lock.json" ] ||
        npm ci --ignore-scripts --no-audit --no-fund --prefix "$1"
}

has_sdk() { has dotnet && dotnet --list-sdks | grep -q '^11\.'; }

install_sdk() {
    # https://learn.microsoft.com/dotnet/core/tools/dotnet-install-script; else the distribution's package.
    local script
    script=$(mktemp)
    if curl -fsSL --retry 3 -o "$script" https://dot.net/v1/dotnet-install.sh; then
        export DOTNET_ROOT="$HOME/.dotnet" PATH="$HOME/.dotnet:$PATH"
        bash "$script" --channel 11.0 --install-dir "$DOTNET_ROOT"
    else
        apt_install dotnet-sdk-11.0
    fi
    # The SDK asks for ICU, which a bare machine lacks. Our programs do not depend on a culture.
    export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
}

# Debian 12 and Ubuntu 24.04 have no Ruff. It comes with mypy from conda-forge, or without micromamba from PyPI.
install_python_linters() {
    local wanted=.ci/linters/requirements.txt directory=$PWD/artifacts/linters
    if ! cmp -s "$wanted" "$directory/requirements.txt"; then
        rm -rf "$directory"
        if has micromamba; then
            micromamba create --yes --quiet --prefix "$directory" --override-channels --channel conda-forge \
                --file "$wanted"
        else
            python3 -c 'import ensurepip' 2> /dev/null || apt_install python3-venv
            python3 -m venv "$directory"
            "$directory/bin/pip" install --quiet --requirement "$wanted"
        fi
        cp "$wanted" "$directory/requirements.txt"
    fi
}

install_linters() {
    require git git
    require shellcheck shellcheck
    require_node
    install_python_linters
    # The type check of a new file needs the packages that it imports.
    local lock
    for lock in $(git ls-files --cached --others --exclude-standard '*/package-lock.json'); do
        npm_install "$(dirname "$lock")"
    done
}

# Unpacks promtool alone, because its package would start a server. Newer distributions have a separate package for it.
fetch_promtool() {
    local directory package
    directory=$(mktemp -d)
    export PATH="$PATH:$directory/usr/bin"
    apt_install || echo 'The lists of packages could not be updated.'
    for package in prometheus promtool; do
        (cd "$directory" && apt-get download "$package" && dpkg-deb -x "$package"_*.deb .) && has promtool && return
    done
    echo 'FAILED: promtool is missing and could not be installed.'
    return 1
}

install_postgresql() {
    compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null || has initdb || apt_install postgresql
}

install_rabbitmq() { require "${RABBITMQ_PROGRAM:-/usr/lib/rabbitmq/bin/rabbitmq-server}" rabbitmq-server; }

install_clients() {
    require python3 python3
    python3 -c 'import setuptools' 2> /dev/null || apt_install python3-setuptools
    require_node
    npm_install Api/Clients/TypeScript
}

# The programs of the extended suite.
install_test_programs() {
    install_clients
    npm_install tests/Issuer
    install_postgresql
    install_rabbitmq
    has pgbouncer || require /usr/sbin/pgbouncer pgbouncer
    require /usr/sbin/nginx nginx
    require ip iproute2
    require openssl openssl
    has promtool || fetch_promtool
}

# Compilers, tests and nodes live for seconds in a check. Profiling their code and protecting it from writes only costs
# time. They also optimize a method only after 3,000 calls. That value is hexadecimal.
tune_short_processes() {
    export DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCountThreshold=BB8
}
