"""The Dockerfile gives the same image as a release. The machine's SDK and libraries stand in for its base images."""

import os
import shutil
from pathlib import Path

from cases import container
from commands import ROOT, run, shell, step
from engines import podman
from images import import_directory


def settings_of(image):
    found = podman.inspect(image, "image")
    names = ["User", "WorkingDir", "Entrypoint", "ExposedPorts", "Volumes", "StopSignal"]
    variables = sorted(line for line in found["Config"]["Env"] if line.startswith(("TIME", "PATH")))
    return [found["Config"][name] for name in names], variables, found["Healthcheck"]


released = podman.set_up()
shell(f"mkdir base; podman export $(podman create {released}) | tar -xC base; rm -r base/app base/data")
shell("rmdir base/backups")
import_directory("base", "base", "ENV ASPNETCORE_HTTP_PORTS=8080")
shell("mkdir -p sdk/{tmp,root,empty,etc}; ln -s usr/{bin,lib,lib64} sdk; grep ^root: /etc/passwd > sdk/etc/passwd")
import_directory(
    "sdk", "sdk", "ENV PATH=/dotnet:/usr/bin", "ENV HOME=/root", "ENV NUGET_PACKAGES=/packages",
    "ENV RestoreSources=/empty", "ENV NuGetAudit=false", "ENV DOTNET_CLI_TELEMETRY_OPTOUT=1", "ENV DOTNET_TieredPGO=0")

with step("build"):
    dotnet = Path(shutil.which("dotnet")).resolve().parent
    run("podman build --format docker --pull-never --network none --layers=false -t built",
        "-f", "deploy/container/Dockerfile", "--ignorefile", "deploy/container/Dockerfile.dockerignore",
        "--build-arg=SDK_IMAGE=localhost/sdk", "--build-arg=BASE_IMAGE=localhost/base",
        "-v", "/usr:/usr:ro", "-v", f"{dotnet}:/dotnet:ro", "-v", f"{os.environ['NUGET_PACKAGES']}:/packages:ro",
        ".", cwd=ROOT)
    assert settings_of("built") == settings_of(released), (settings_of("built"), settings_of(released))

container.check("built")
