"""The compose file, with Docker Compose on podman."""

import hashlib
import os

import images
from commands import ROOT, run, step
from engines import podman
from jobs import Jobs

jobs = Jobs("http://127.0.0.1:8001", "the-key-of-the-test")
os.environ.update(
    COMPOSE_FILE=str(ROOT / "deploy/container/compose.yaml"),
    TIME_MACHINE_PASSWORD="test", TIME_MACHINE_KEY_SHA256=hashlib.sha256(jobs.key.encode()).hexdigest())
run("podman tag", podman.set_up(), images.full_name("time-machine"))
images.add_postgres()
podman.serve_docker()


def check_each_node():
    for port in [8001, 8002, 8003]:
        jobs.url = f"http://127.0.0.1:{port}"
        jobs.create_and_check()


with step("three nodes deliver jobs"):
    run("docker-compose up --detach --no-build --pull never")
    jobs.add_route(podman.inspect("time-machine_outside", "network")["subnets"][0]["gateway"])
    check_each_node()
    assert "libgssapi" not in run("docker-compose logs")

with step("new containers keep the jobs"):
    run("docker-compose rm --stop --force")
    run("docker-compose up --detach --no-build --pull never")
    check_each_node()
