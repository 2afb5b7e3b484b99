"""Damages the volume of a stopped node."""

from pathlib import Path

from jobs import Jobs

# With this value of Checkpoints:AgeSecondsMax, the test's few jobs reach the files of a job store.
CHECKPOINT_SECONDS = 1


def segments_in(volume: Path) -> list[Path]:
    return sorted(volume.glob("data/store/**/*.data.z"))


def flip_a_bit(volume: Path) -> None:
    """A repair corrects a single bit, so no job may be lost."""
    segment = segments_in(volume)[0]
    content = bytearray(segment.read_bytes())
    content[len(content) // 2] ^= 1
    segment.write_bytes(content)


def check_repaired(report: str, jobs: Jobs) -> None:
    assert "The node is repaired" in report, report
    jobs.create_and_check()
