"""Kubernetes on one machine, with local volumes. dnsmasq stands in for the cluster's DNS."""

import json
import resource
import secrets
import subprocess
import threading
from pathlib import Path
from typing import NamedTuple

import images
from commands import MACHINE, MACHINE_IPV6, ROOT, run, shell, start, wait_for
from engines import podman

REPOSITORY = "registry.example/time-machine"
VOLUME_COUNT = 16


class Network(NamedTuple):
    machine: str
    services: str
    pods: str


IPV4 = Network(MACHINE, "10.96.0.0/24", "10.91.0.0/24")
IPV6 = Network(MACHINE_IPV6, "fd96::/112", "fd91::/64")


def set_up(network=IPV4):
    if network == IPV6:
        run(f"ip address add {network.machine}/64 dev machine nodad")
    Path("deploy").symlink_to(ROOT / "deploy")
    _start_control_plane(network)
    _start_machine(network)
    run("podman tag", podman.set_up(), f"{REPOSITORY}:{images.VERSION}")
    images.add_postgres()
    shell("mkdir pause; cp $(which catatonit) pause")
    images.import_directory("pause", "localhost/pause:1", 'ENTRYPOINT ["/catatonit", "-P"]')
    for name in [f"{REPOSITORY}:{images.VERSION}", images.full_name("postgres:17"), "localhost/pause:1"]:
        add_image(name)
    wait_for("the machine", lambda: run("kubectl wait node/box --for condition=Ready"))
    wait_for("the controllers", lambda: run("kubectl get serviceaccount default"))
    run("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted")
    create(*map(_volume, range(VOLUME_COUNT)))
    threading.Thread(target=_serve_names, args=[network], daemon=True).start()


def add_image(name):
    shell(f"podman save {name} | ctr --namespace k8s.io images import -")


def create(*objects):
    run("kubectl create --filename -", input=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))


def get(line):
    return json.loads(run(f"kubectl get {line} --output json"))


def volume_of(claim):
    return Path("/var/lib", get(f"pvc {claim}")["spec"]["volumeName"])


def _start_control_plane(network):
    token = secrets.token_hex(16)
    Path("tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
    run("openssl genrsa -out accounts.key 2048")
    start("etcd --data-dir etcd --unsafe-no-fsync")
    start(f"""kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certs --bind-address 127.0.0.1
        --advertise-address {network.machine} --token-auth-file tokens.csv --authorization-mode RBAC
        --service-cluster-ip-range {network.services} --service-account-issuer test
        --service-account-key-file accounts.key
        --service-account-signing-key-file accounts.key --kubelet-preferred-address-types InternalIP""")
    shell(f"""
        kubectl config set-cluster box --server https://127.0.0.1:6443 --certificate-authority certs/apiserver.crt
        kubectl config set-credentials admin --token {token}
        kubectl config set-context box --cluster box --user admin
        kubectl config use-context box""")
    wait_for("the API", lambda: run("kubectl get --raw /readyz"))
    alone = "--kubeconfig .kube/config --leader-elect=false --secure-port 0"
    start(f"kube-scheduler {alone}")
    start(f"""kube-controller-manager {alone} --flex-volume-plugin-dir plugins --pvclaimbinder-sync-period 2s
        --service-account-private-key-file accounts.key --root-ca-file certs/apiserver.crt""")


def _start_machine(network):
    Path("/etc/cni/net.d").mkdir(parents=True, exist_ok=True)
    Path("/etc/cni/net.d/10-pods.conflist").write_text(json.dumps({
        "cniVersion": "0.4.0", "name": "pods",
        "plugins": [{
            "type": "bridge", "isDefaultGateway": True, "hairpinMode": True,
            "ipam": {"type": "host-local", "subnet": network.pods},
        }],
    }))
    Path("containerd.toml").write_text("""
        version = 2
        disabled_plugins = ["io.containerd.internal.v1.opt"]
        [plugins."io.containerd.grpc.v1.cri"]
        sandbox_image = "localhost/pause:1"
        restrict_oom_score_adj = true
        disable_apparmor = true
        disable_hugetlb_controller = true
        cni.bin_dir = "/usr/lib/cni"
        """)
    start("containerd --config containerd.toml")
    wait_for("containerd", lambda: run("ctr version"))
    Path("kubelet.json").write_text(json.dumps({
        "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
        "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
        "authorization": {"mode": "AlwaysAllow"},
        "address": network.machine, "clusterDNS": [network.machine], "clusterDomain": "cluster.local",
        "cgroupDriver": "cgroupfs", "failCgroupV1": False, "failSwapOn": False, "protectKernelDefaults": True,
        "oomScoreAdj": 0, "maxOpenFiles": resource.getrlimit(resource.RLIMIT_NOFILE)[1],
        "volumePluginDir": "/var/lib/plugins", "imageGCHighThresholdPercent": 100,
        "evictionHard": {"memory.available": "100Mi"},
    }))
    start(f"kubelet --config kubelet.json --kubeconfig .kube/config --node-ip {network.machine}")

    # With these zeros, kube-proxy leaves the limits of the whole kernel alone.
    start(f"""kube-proxy --kubeconfig .kube/config --cluster-cidr {network.pods}
        --conntrack-max-per-core 0 --oom-score-adj 0""")
    run(f"ip route add {network.services} dev machine")


def _volume(number):
    path = Path(f"/var/lib/volume-{number}")
    path.mkdir()
    here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["box"]}]}
    return {
        "apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": path.name},
        "spec": {
            "capacity": {"storage": "100Gi"}, "accessModes": ["ReadWriteOnce"], "local": {"path": str(path)},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}},
        },
    }


def _serve_names(network):
    hosts = Path("/run/services")
    hosts.mkdir()
    start(f"""dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --hostsdir={hosts}
        --bind-interfaces --listen-address={MACHINE},{network.machine}""")
    form = r'jsonpath={.spec.clusterIP} {.metadata.name}.{.metadata.namespace}.svc{"\n"}'
    with subprocess.Popen(["kubectl", "get", "svc", "-Aw", "-o", form], stdout=subprocess.PIPE, text=True) as watch:
        for address, name in map(str.split, watch.stdout):
            if address != "None":
                (hosts / name).write_text(f"{address} {name}.cluster.local {name}\n")
