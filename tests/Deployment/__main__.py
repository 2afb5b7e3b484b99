"""Runs the image, the compose file, the systemd units and the Helm chart with real engines. See README.md."""

import argparse
import tempfile
import time
from pathlib import Path

import box
import images

PODMAN = ["podman", "runc", "iptables", "ip"]
POSTGRES = ["busybox", str(images.POSTGRES / "bin/initdb")]
KUBERNETES = [
    *PODMAN, *POSTGRES, "containerd", "/usr/lib/cni/bridge", "catatonit", "dnsmasq", "openssl", "curl", "etcd", "helm",
    "kubectl", "kubelet", "kube-apiserver", "kube-controller-manager", "kube-proxy", "kube-scheduler",
]
NEEDS = {
    "container": [*PODMAN, "skopeo"],
    "dockerfile": PODMAN,
    "compose": [*PODMAN, *POSTGRES, "docker-compose", "/usr/lib/podman/aardvark-dns"],
    "single_compose": [*PODMAN, "openssl", "docker-compose", "/usr/lib/podman/aardvark-dns"],
    "systemd": ["systemd-nspawn", "ip"],
    "kubernetes": KUBERNETES,
    "single_chart": KUBERNETES,
    "rendered": KUBERNETES,
    "upgrade": KUBERNETES,
}

parser = argparse.ArgumentParser(prog="python3 tests/Deployment", description=__doc__)
parser.add_argument("cases", nargs="*", help=f"{', '.join(NEEDS)}; by default all")
parser.add_argument("--programs", type=Path, help="a self-contained node and tm, instead of a new build")
parser.add_argument("--older-programs", type=Path, help="the same of version 0.5.0")
parser.add_argument("--hold", action="store_true", help="keep the engines of a failed case for 30 minutes")
parser.add_argument("--fail-skips", action="store_true", help="fail if a case is skipped")
arguments = parser.parse_args()
if unknown := set(arguments.cases) - set(NEEDS):
    parser.error(f"there is no case {', '.join(unknown)}")

counts = {"passed": 0, "failed": 0, "skipped": 0}
with tempfile.TemporaryDirectory(prefix="time-machine-deployment-") as directory:
    files = Path(directory)
    for case in arguments.cases or NEEDS:
        if reason := box.find_obstacle(NEEDS[case], files):
            print(f"{case}: skipped, because {reason}", flush=True)
            counts["skipped"] += 1
            continue
        images.build_current(files, arguments.programs)
        if case == "upgrade":
            images.build_older(files, arguments.older_programs)
        print(case, flush=True)
        begun = time.monotonic()
        result = "passed" if box.run_case(case, files, arguments.hold) else "failed"
        print(f"{case}: {result} after {time.monotonic() - begun:.0f} s", flush=True)
        counts[result] += 1

print(", ".join(f"{count} {result}" for result, count in counts.items()))
if arguments.fail_skips and counts["skipped"]:
    raise SystemExit(1)
raise SystemExit(0 if counts["passed"] and not counts["failed"] else 1)
