import json
import os
import resource
from pathlib import Path

from commands import built, manual, run, shell, start, wait_for
from images import VERSION


def set_up():
    """Configures podman for the box, and loads the image."""
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    Path("/etc/containers/containers.conf").write_text(f"""
        [containers]
        default_ulimits = ["nofile={files}:{files}", "nproc=4096:4096"]
        [engine]
        cgroup_manager = "cgroupfs"
        events_logger = "file"
        runtime = "runc"
        """)
    run("podman load --input", built(f"{VERSION}.tar"))
    return f"time-machine:{VERSION}"


def serve_docker():
    """Lets Docker Compose use podman."""
    os.environ["DOCKER_HOST"] = "unix:///run/podman.sock"
    start("podman system service --time 0", os.environ["DOCKER_HOST"])
    wait_for("podman", lambda: os.path.exists("/run/podman.sock"))


def follow_manual(heading: str, then: str = "") -> str:
    """Runs the first commands of a section, and then more commands in the same shell."""
    return shell(manual("container.md", heading)[0].replace("docker compose", "docker-compose") + then)


def run_health_checks():
    """Podman leaves their timers to systemd, which the box lacks."""
    start("bash -c", "while sleep 3; do podman ps --quiet | xargs -r -n 1 podman healthcheck run; done")


def inspect(name, kind="container"):
    return json.loads(run("podman", kind, "inspect", name))[0]
