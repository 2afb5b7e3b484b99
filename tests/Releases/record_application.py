"""Records the files of an application that uses the packages of a release, as tests/Releases/COMMIT-application.tar.gz.

usage: python3 -B tests/Releases/record_application.py COMMIT CHECKOUT

It builds today's tests/ReleasedApplication within a CHECKOUT of the commit, in which tm is built. The archive
holds the directory of the application's local node, and the SQLite database with its outbox. The application's silo
listens on the port TIME_MACHINE_REST_PORT (8001).
"""

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from record_data import HERE, PORT, pack, set_local_keys

PROJECT = "tests/ReleasedApplication"


def build(checkout: Path, directory: Path) -> list[str]:
    """Returns the command that runs the application."""
    if checkout != HERE.parent.parent:
        shutil.copytree(HERE.parent.parent / PROJECT, checkout / PROJECT, dirs_exist_ok=True)
    subprocess.run(["dotnet", "build", "-c", "Release", PROJECT], cwd=checkout, check=True)
    shutil.copytree(checkout / "artifacts/bin/TimeMachine.ReleasedApplication/release", directory)
    # The test may run the same build. The node would take it for another role, and delete none of its schedules.
    shutil.copy(directory / "TimeMachine.ReleasedApplication.dll", directory / "OldDeployment.dll")
    (directory / "time-machine-node").mkdir()
    (directory / "time-machine-node/portable").symlink_to(checkout / "artifacts/bin/TimeMachine.Cli/release")
    return ["dotnet", str(directory / "TimeMachine.ReleasedApplication.dll"), f"--Port={PORT}"]


def main(commit: str, checkout: Path) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        application = build(checkout, Path(scratch) / "program")
        directory = Path(tempfile.mkdtemp(dir=scratch))

        # The first start draws random keys, which are replaced.
        subprocess.run([*application, "--Deployment=empty"], cwd=directory, check=True)
        set_local_keys(directory / "jobs")
        subprocess.run([*application, "--Deployment=old"], cwd=directory, check=True)
        pack(directory, HERE / f"{commit}-application.tar.gz")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(sys.argv[1], Path(sys.argv[2]).resolve())
