"""Builds the product's images, and stand-ins for public ones from the programs of this machine."""

import re
import shutil
from pathlib import Path

from commands import ROOT, run

VERSION = re.search("<Version>(.*)</Version>", (ROOT / "Directory.Build.props").read_text())[1]
OLDER_VERSION, OLDER_COMMIT = "0.5.0", "75a6e5d0"
POSTGRES = max(Path("/usr/lib/postgresql").glob("*"), default=Path("/usr/lib/postgresql/VERSION"))
START_POSTGRES = f"""#!/bin/sh
set -e
export PATH={POSTGRES}/bin:/bin PGDATA=/var/lib/postgresql/data/pg
if [ "$(id -u)" = 0 ]; then
    chown postgres /var/lib/postgresql/data
    exec su postgres -c 'exec /start'
fi
if [ ! -d $PGDATA ]; then
    echo "$POSTGRES_PASSWORD" > /tmp/password
    initdb --no-sync -U "$POSTGRES_USER" --pwfile /tmp/password -A scram-sha-256 -E UTF8 --no-locale
    echo 'host all all all scram-sha-256' >> $PGDATA/pg_hba.conf
    echo "CREATE DATABASE $POSTGRES_DB" | postgres --single postgres
fi
exec postgres -h '*' -k /tmp
"""


def build_current(files, programs):
    if not (files / VERSION).exists():
        _build(ROOT, VERSION, files, programs)


def build_older(files, programs):
    source = files / "older-source"
    run("git clone --quiet --no-checkout", ROOT, source)
    run("git checkout --quiet", OLDER_COMMIT, cwd=source)
    _build(source, OLDER_VERSION, files, programs)


def _build(source, version, files, programs):
    print(f"building the image of {version}", flush=True)
    target = files / version
    if programs:
        shutil.copytree(programs, target)
    else:
        run("dotnet publish deploy/Cli -c Release --use-current-runtime --self-contained -p:PublishReadyToRun=true",
            "-p:RunAnalyzers=false", "-o", target, cwd=source)
        (target / "TimeMachine.Cli").rename(target / "tm")
    run("deploy/release/oci.sh", target, version, files / f"{version}.tar", cwd=source)


def import_directory(directory, name, *instructions):
    run("tar -cf", f"{directory}.tar", "-C", directory, ".")
    run("podman import", *(f"--change={line}" for line in instructions), f"{directory}.tar", name)


def add_postgres():
    """Gives podman the machine's PostgreSQL under the name that our files use, whatever its version is."""
    root = Path("postgres")
    for directory in ["bin", "etc", "tmp", "var/lib/postgresql/data"]:
        (root / directory).mkdir(parents=True)
    programs = [POSTGRES / "bin/postgres", POSTGRES / "bin/initdb"]
    libraries = set(re.findall(r"/\S+\.so\S*", run("ldd", *programs)))
    run("cp --parents -rL -t", root, *programs, *libraries, POSTGRES / "lib/plpgsql.so",
        POSTGRES / "lib/dict_snowball.so", "/usr/share/zoneinfo/UTC", "/usr/share/zoneinfo/Etc")
    run("cp --parents -r -t", root, f"/usr/share/postgresql/{POSTGRES.name}")
    shutil.copy(shutil.which("busybox"), root / "bin")
    for name in ["sh", "id", "su", "chown"]:
        (root / "bin" / name).symlink_to("busybox")
    (root / "etc/passwd").write_text("root:x:0:0::/:/bin/sh\npostgres:x:999:999::/tmp:/bin/sh\n")
    (root / "etc/group").write_text("root:x:0:\npostgres:x:999:\n")
    (root / "tmp").chmod(0o1777)
    (root / "start").write_text(START_POSTGRES)
    (root / "start").chmod(0o755)
    import_directory(root, full_name("postgres:17"), 'ENTRYPOINT ["/start"]', "STOPSIGNAL SIGINT")


def full_name(name):
    """The name by which engines know an image that has no registry in its name."""
    return f"docker.io/library/{name}"
