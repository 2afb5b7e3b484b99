"""The chart with singleNode, by the commands of the manual."""

import chart
import damage
from commands import refusal_of, run, step, wait_for
from engines import kubernetes

kubernetes.set_up()
with step("the manual leads to a healthy node with a backup"):
    chart.follow_manual("One node")
    wait_for("a green health", lambda: "green" in run("kubectl exec tm-0 -- tm cluster health"))
    wait_for("a backup", lambda: list(kubernetes.volume_of("tm-backups").glob("*.backup")))
    assert "warn:" not in run("kubectl logs tm-0")

with step("it delivers jobs, and keeps them in a new pod"):
    chart.upgrade(f"{chart.FOR_TESTS},settings.Checkpoints.AgeSecondsMax={damage.CHECKPOINT_SECONDS}")
    jobs = chart.new_user()
    jobs.add_route()
    jobs.create_and_check()
    jobs.check_metrics()
    run("kubectl delete pod tm-0")
    chart.check_complete()
    jobs.create_and_check()

with step("it gets no second pod, and does not become a cluster"):
    assert "only 0 and 1" in refusal_of("kubectl scale statefulset tm --replicas 2")
    assert "cannot change singleNode" in refusal_of(chart.UPGRADE, "singleNode=false")
    rendered = f"helm template tm {chart.CHART} -f tm.yaml --set singleNode=false -s templates/statefulset.yaml"
    assert "is invalid" in refusal_of("bash -c", f"{rendered} | kubectl apply -f -")

with step("the manual's repair brings a damaged node back"):
    volume = kubernetes.volume_of("data-tm-0")
    wait_for("a checkpoint", lambda: damage.segments_in(volume))
    run("kubectl scale statefulset tm --replicas 0")
    run("kubectl wait pod/tm-0 --for delete --timeout 5m")
    damage.flip_a_bit(volume)
    report = chart.follow_manual("Repair the single node")
    chart.check_complete()
    damage.check_repaired(report, jobs)
