"""The compose file of one node, by the commands of the manual, with Docker Compose on podman."""

import os
from pathlib import Path

import damage
import images
from commands import ROOT, run, step, wait_for
from engines import podman
from jobs import Jobs

OWN_FILE = "include: [{ path: [deploy/container/compose.single.yaml, settings.yaml] }]"
SETTINGS_FILE = f"""
services:
  time-machine:
    environment:
      TIMEMACHINE_WEBHOOKS__ALLOWNETWORKS__0: 10.0.0.0/8
      TIMEMACHINE_CHECKPOINTS__AGESECONDSMAX: {damage.CHECKPOINT_SECONDS}
"""


def volume(name):
    return Path(podman.inspect(f"shop_{name}", "volume")["Mountpoint"])


Path("deploy").symlink_to(ROOT / "deploy")
run("podman tag", podman.set_up(), images.full_name("time-machine"))
podman.serve_docker()
podman.run_health_checks()

with step("the manual leads to a healthy node, which tm reaches from inside"):
    podman.follow_manual("One node with Compose")
    jobs = Jobs("http://127.0.0.1:8001", Path("keys/api").read_text().strip())
    os.environ.update(TIME_MACHINE_KEY=jobs.key, TIME_MACHINE_ENCRYPTION_KEY_FILE=str(Path.cwd() / "keys/encryption"))
    single = "docker-compose --file deploy/container/compose.single.yaml"
    wait_for("a green health", lambda: "green" in run(f"{single} exec time-machine tm cluster health"))
    assert "warn:" not in run(f"{single} logs")
    run(f"{single} down --volumes")

with step("included in another file, it delivers jobs and writes a backup"):
    Path("compose.yaml").write_text(OWN_FILE)
    Path("settings.yaml").write_text(SETTINGS_FILE)
    os.environ["COMPOSE_PROJECT_NAME"] = "shop"
    run("docker-compose up --detach --wait")
    jobs.add_route(podman.inspect("shop_default", "network")["subnets"][0]["gateway"])
    jobs.create_and_check()
    jobs.check_metrics()
    wait_for("a backup", lambda: list(volume("backups").glob("*.backup")))

with step("a new container keeps the jobs after a kill"):
    run("docker-compose kill")
    run("docker-compose up --detach --wait --force-recreate")
    jobs.create_and_check()

with step("the manual's repair brings a damaged node back"):
    wait_for("a checkpoint", lambda: damage.segments_in(volume("data")))
    run("docker-compose stop")
    damage.flip_a_bit(volume("data"))
    damage.check_repaired(podman.follow_manual("Repair the node"), jobs)
