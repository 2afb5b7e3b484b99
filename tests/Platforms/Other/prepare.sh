# shellcheck shell=bash disable=SC2034,SC2154 # other-platforms.sh shares its variables with these functions.
# Each function prepare_NAME publishes the application to ./app, and sets the array program to its command.

prepare_wine() {
    require wine wine wine64
    publish win-x64 e_sqlite3.dll TimeMachine.Local.win-x64
    export WINEPREFIX=$PWD/prefix WINEDEBUG=-all DOTNET_EnableWriteXorExecute=0
    # Without the overrides, Wine offers to download its own .NET and browser.
    WINEDLLOVERRIDES='mscoree,mshtml=' quietly wine winecfg -v win10
    mkdir share
    ln -s "$PWD/share" "$WINEPREFIX/dosdevices/n:"
    quietly wine reg add 'HKLM\Software\Wine\Drives' /v n: /d network /f
    wineserver --wait

    # The application runs from the drive Z:, where Windows programs also see /proc.
    # Wine's debugger would end a crashed program with status 0.
    program=(env SCANNED_FOLDER=data WINEDLLOVERRIDES=winedbg.exe=d wine Hello.exe)
}

prepare_musl() {
    require musl-gcc musl-tools gcc
    publish linux-musl-x64 libe_sqlite3.so TimeMachine.Local
    mkdir lib
    ln -s /usr/lib/x86_64-linux-gnu/lib{stdc++.so.6,gcc_s.so.1,ssl.so.3,crypto.so.3} lib
    # libstdc++ asks for a file of this name.
    quietly musl-gcc -shared -fPIC -O1 -o lib/ld-linux-x86-64.so.2 "$root/tests/Platforms/Other/glibc.c"
    # Microsoft's images of Alpine have no ICU either, and set this variable.
    program=(env "LD_LIBRARY_PATH=$PWD/lib" "LD_PRELOAD=$PWD/lib/ld-linux-x86-64.so.2"
        DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=true ./Hello)
}

prepare_arm64() {
    require qemu-aarch64-static qemu-user-static
    [ -e /usr/aarch64-linux-gnu/lib/libstdc++.so.6 ] || apt_install libstdc++6-arm64-cross
    publish linux-arm64 libe_sqlite3.so TimeMachine.Local.linux-arm64

    # These lists are private, so the machine gets no second architecture.
    mkdir -p apt/partial
    local apt=(apt-get -o "Dir::State::Lists=$PWD/apt" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=
        -o APT::Architectures::=arm64 -o APT::Sandbox::User=root)
    quietly "${apt[@]}" update
    quietly "${apt[@]}" download libssl3:arm64
    quietly dpkg-deb -x libssl3_*_arm64.deb ssl

    # A script replaces the node's launcher, so the kernel need not know QEMU.
    local qemu=(qemu-aarch64-static -L /usr/aarch64-linux-gnu -E "LD_LIBRARY_PATH=$PWD/ssl/usr/lib/aarch64-linux-gnu")
    local launcher=$PWD/app/time-machine-node/linux-arm64/TimeMachine.LocalNode
    mv "$launcher" "$launcher.arm64"
    printf '#!/bin/sh\nexec %s %s "$@"\n' "${qemu[*]}" "$launcher.arm64" > "$launcher"
    chmod +x "$launcher"
    export DOTNET_EnableWriteXorExecute=0 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=true
    program=("${qemu[@]}" ./Hello)
}
