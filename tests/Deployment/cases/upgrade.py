"""The chart installs version 0.5.0, and upgrades it under load."""

import chart
from commands import built, run, step, wait_for
from engines import kubernetes
from images import OLDER_VERSION, VERSION

kubernetes.set_up()
older = f"{kubernetes.REPOSITORY}:{OLDER_VERSION}"
run("podman tag", run("podman load --quiet --input", built(f"{OLDER_VERSION}.tar")).split()[-1], older)
kubernetes.add_image(older)

with step(f"install {OLDER_VERSION}"):
    chart.follow_manual("Secrets and PostgreSQL")
    jobs = chart.new_user()
    run(f"helm install tm {chart.CHART} --wait --timeout 15m",
        "--set", f"image.repository={kubernetes.REPOSITORY},image.tag={OLDER_VERSION},{chart.FOR_TESTS}")
    run("helm test tm")
    jobs.add_route()
    wait_for("the old feature level", lambda: jobs.read("/cluster")["feature_level"] == 6)

with jobs.load(f"upgrade to {VERSION}"):
    chart.upgrade(f"image.tag={VERSION}")
    wait_for("a new feature level", lambda: jobs.read("/cluster")["feature_level"] > 6)
