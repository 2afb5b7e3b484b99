"""Records logs with the results that a released commit computes for each entry, as tests/Releases/COMMIT-logs.gz.

usage: python3 tests/Releases/record_logs.py COMMIT CHECKOUT WRITER_CHECKOUT

Both checkouts need a built node. The Core of WRITER_CHECKOUT, which has the code of WRITER, encodes seeded commands at
the feature level of the commit. The Core of the commit itself then applies them.
For d12d3968 and 27c42cc3, run 'git apply' with todays-hash.patch before the build.
"""

import subprocess
import sys
import tempfile
from pathlib import Path

from record_data import HERE, build_program

WRITER = "92d50e15"

# The feature level of each commit, and the seeds of its vnodes' logs. The larger seeds reach rare branches.
LOGS: dict[str, tuple[int, list[int]]] = {
    "d12d3968": (1, [*range(1, 9)]),
    "27c42cc3": (2, [*range(1, 7)]),
    "51d197c5": (3, [*range(1, 7)]),
    "4a81d59b": (4, [*range(1, 14), 26, 41, 53, 89]),
    "b014f0a9": (5, [*range(1, 13), 63, 116, 402, 445]),
    "75a6e5d0": (6, [*range(1, 15), 27, 35, 39, 85, 174]),
}


def build(sources: list[Path], checkout: Path, directory: Path) -> list[str]:
    programs = checkout / "artifacts/bin/TimeMachine.Silo/release"
    libraries = [programs / "TimeMachine.Core.dll", programs / "System.IO.Hashing.dll"]
    shared = [HERE / "RecordedLog.cs", checkout / "tests/Simulation/Rows/MemoryRowStore.cs"]
    # Core shows its internal types to an assembly of this name.
    return build_program([*sources, *shared], libraries, directory, name="TimeMachine.Core.Tests")


def main(commit: str, checkout: Path, writer_checkout: Path) -> None:
    level, seeds = LOGS[commit]
    target = HERE / f"{commit}-logs.gz"
    with tempfile.TemporaryDirectory() as writer_project, tempfile.TemporaryDirectory() as recorder_project:
        writer = build(sorted((HERE / WRITER).glob("*.cs")), writer_checkout, Path(writer_project))
        recorder = build([HERE / "LogRecorder.cs"], checkout, Path(recorder_project))
        subprocess.run([*writer, target, str(level), *map(str, seeds)], check=True)
        subprocess.run([*recorder, target], check=True)


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(sys.argv[1], Path(sys.argv[2]).resolve(), Path(sys.argv[3]).resolve())
