"""Records logs with the results that a released commit computes for each entry, as tests/Releases/COMMIT-logs.gz.

usage: python3 -B tests/Releases/record_logs.py COMMIT CHECKOUT

The CHECKOUT of the commit needs a built node. Its Core encodes the seeded commands of RandomLogs.cs, and applies them.
The writer follows today's Core, so record an older release with an older version of this folder.
"""

import subprocess
import sys
import tempfile
from pathlib import Path

from record_data import HERE, build_program

WRITER = [HERE / "Dice.cs", HERE / "LeadingVNode.cs", HERE / "RecordedLog.cs", *HERE.glob("Random*.cs")]

# The seeds of the vnodes' logs. The larger ones reach rare branches.
SEEDS = [*range(1, 15), 25, 81, 264]


def main(commit: str, checkout: Path) -> None:
    programs = checkout / "artifacts/bin/TimeMachine.Silo/release"
    libraries = [programs / "TimeMachine.Core.dll", programs / "System.IO.Hashing.dll"]
    sources = [*WRITER, checkout / "tests/Simulation/Rows/MemoryRowStore.cs"]
    with tempfile.TemporaryDirectory() as project:
        # Core shows its internal types to an assembly of this name.
        writer = build_program(sources, libraries, Path(project), name="TimeMachine.Core.Tests")
        subprocess.run([*writer, HERE / f"{commit}-logs.gz", *map(str, SEEDS)], check=True)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(sys.argv[1], Path(sys.argv[2]).resolve())
