"""The life of a release of the chart, from the manual's first commands to a restore."""

import re
import ssl
from pathlib import Path

import chart
import issuer
from commands import manual, refusal_of, run, shell, step, wait_for
from engines import kubernetes
from jobs import Jobs

kubernetes.set_up()
with step("the manual leads to three pods and a delivered job"):
    chart.follow_manual("Secrets and PostgreSQL")
    chart.follow_manual("Three nodes")
    printed = chart.follow_manual("A first job")
    assert re.search(r"state\W+succeeded", printed), printed
    assert "order-42" in run("kubectl exec tm-0 -- tm job list demo orders --state delivered --output csv")

with step("a wrong setting, and its correction"):
    run(chart.UPGRADE.replace("--wait", ""), "settings.Console.Level=loud")
    wait_for("the refusal", lambda: "'loud'" in run("kubectl logs tm-2"))
    chart.upgrade(f"settings.Console.Level=information,{chart.FOR_TESTS}")
    jobs = chart.new_user()
    jobs.add_route()

with jobs.load("a rolling upgrade to the manual's values for sign-in"):
    issuer.start()
    run(f"kubectl create configmap company --from-file=ca.crt={issuer.CERTIFICATE}")
    Path("sign-in.yaml").write_text(manual("kubernetes.md", "For production")[0])
    chart.upgrade(f"podAnnotations.round=second,settings.Api.SignIn.Issuer={issuer.URL}", "--values=sign-in.yaml")
    on_call = Jobs(jobs.url, issuer.new_token(sub="test", aud="time-machine", groups="on-call"))
    assert len(on_call.members()) == 3

with jobs.load("a volume deleted"):
    old_volume = kubernetes.volume_of("data-tm-1")
    chart.follow_manual("Replace a volume")
    chart.check_complete()
    assert kubernetes.volume_of("data-tm-1") != old_volume

with jobs.load("3 to 5 to 3 replicas"):
    chart.upgrade("replicas=5")
    assert len(jobs.members()) == 5
    assert "helm upgrade tm" in refusal_of("kubectl scale statefulset tm --replicas 3")
    assert "too few" in refusal_of(chart.UPGRADE, "replicas=2")
    assert "scaleHook=true" in refusal_of(chart.UPGRADE, "replicas=3,scaleHook=false")
    chart.upgrade("replicas=3")
    assert jobs.members() == ["tm-0", "tm-1", "tm-2"]

with jobs.load("a removed node returns, and a rollback removes it again"):
    chart.upgrade("replicas=4")
    assert len(jobs.members()) == 4
    run("helm rollback tm --wait --timeout 15m")
    chart.check_complete()
    assert len(jobs.members()) == 3

with jobs.load("a limit of half a core"):
    chart.upgrade("resources.limits.cpu=500m")

before_backup = set(jobs.waiting)
with jobs.load("the CronJob writes and rotates backups"):
    chart.follow_manual("Backups")
    chart.upgrade("backup.schedule=* * * * *,backup.keep=1")
    backups = kubernetes.volume_of("tm-backups")
    first = min(wait_for("a backup", lambda: list(backups.glob("*.backup"))))
    wait_for("the rotation", lambda: not first.exists())
    wait_for("the metric", lambda: "\ntimemachine_backup_age_seconds " in jobs.send("GET", "/metrics"))

# The kernel remembers failed connections to dead pods, which could fail a request of a later step under load.
with jobs.load("all pods deleted", may_refuse=True):
    run(f"kubectl delete pods {chart.NODES}")
    chart.check_complete()

with step("a wrong first install, and the manual's way out"):
    shell("""
        helm uninstall tm --wait --cascade foreground
        kubectl delete statefulset postgres --cascade=foreground
        kubectl delete pvc data-postgres-0 data-tm-{0..4}
        kubectl apply -f deploy/helm/postgres.yaml
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=tm -addext subjectAltName=DNS:tm.default.svc \\
            -keyout https.key -out https.crt
        kubectl create secret generic https --from-file=tls.crt=https.crt,tls.key=https.key,ca.crt=https.crt""")
    refusal_of(
        f"helm install tm {chart.CHART} --wait --timeout 15s --set",
        f"image.repository={kubernetes.REPOSITORY},https.secret=https,settings.Console.Level=loud,{chart.FOR_TESTS}")
    wait_for("the refusals", lambda: all("'loud'" in run(f"kubectl logs tm-{number}") for number in range(3)))
    shell("helm get values tm --output yaml | sed s/loud/information/ > tm.yaml")
    assert "kubectl delete pod --namespace default tm-0 tm-1 tm-2" in chart.follow_manual("If no pod gets ready")
    chart.check_complete()

with step(f"this new cluster, with HTTPS, restores {len(before_backup)} waiting jobs, and signs its webhooks"):
    newest = max(backups.glob("*.backup")).name
    shell(re.sub(r"cluster-[\w-]+\.backup", newest, "".join(manual("kubernetes.md", "Restore"))))
    jobs.url, jobs.tls = "https://tm.default.svc:8001", ssl.create_default_context(cafile="https.crt")
    run("kubectl exec tm-0 -- tm node ready")
    run("kubectl exec tm-0 -- tm route list test")
    jobs.waiting = before_backup
    jobs.create_and_check()
