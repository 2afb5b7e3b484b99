"""The deprecated path of this sample."""

import runpy
from pathlib import Path

runpy.run_path(str(Path(__file__).resolve().parents[1] / "samples/tutorial/recipient.py"), run_name="__main__")
