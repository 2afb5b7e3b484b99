"""The compose file of three nodes, by the commands of the manual, with Docker Compose on podman."""

import os
from pathlib import Path

import images
from commands import ROOT, run, step
from engines import podman
from jobs import Jobs

Path("deploy").symlink_to(ROOT / "deploy")
run("podman tag", podman.set_up(), images.full_name("time-machine"))
images.add_postgres()
podman.serve_docker()


def check_each_node():
    for port in [8001, 8002, 8003]:
        jobs.url = f"http://127.0.0.1:{port}"
        jobs.create_and_check()
        jobs.check_metrics()


with step("the manual leads to three nodes that deliver jobs"):
    variables = podman.follow_manual("Three nodes with Compose", then="env | grep ^TIME_MACHINE_")
    os.environ.update(line.split("=") for line in variables.splitlines())
    os.environ["COMPOSE_FILE"] = "deploy/container/compose.yaml"
    jobs = Jobs("http://127.0.0.1:8001", os.environ["TIME_MACHINE_KEY"])
    jobs.add_route(podman.inspect("time-machine_outside", "network")["subnets"][0]["gateway"])
    check_each_node()
    assert "libgssapi" not in run("docker-compose logs")

with step("new containers keep the jobs"):
    run("docker-compose rm --stop --force")
    run("docker-compose up --detach --no-build --pull never")
    check_each_node()
