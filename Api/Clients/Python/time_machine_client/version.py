VERSION = "0.6.0.dev0"
"""The version of pyproject.toml. A copy of the package that is not installed has no metadata to read it from."""
USER_AGENT = f"time-machine-client-python/{VERSION}"
