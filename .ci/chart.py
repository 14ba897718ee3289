"""Installs the Helm chart in a real API server, and resizes and damages its cluster while a client writes.

Usage: chart.py INSTALLATION EMPTY_FOLDER
"""
import base64
import contextlib
import http.client
import json
import os
import re
import secrets
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time
from pathlib import Path

sys.dont_write_bytecode = True
from kubelet import Kubelet

CHART = Path(__file__).resolve().parent.parent / "deploy/helm/jangada"
installation, work = map(Path, sys.argv[1:])
token, certs = secrets.token_hex(), work / "certs"
sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(7)]
store_port, store_peer_port, api_port, *pod_ports = (s.getsockname()[1] for s in sockets)
ports = dict(zip(("client", "peer", "metrics", "founding"), pod_ports))
for s in sockets:
    s.close()


def run(*command):
    result = subprocess.run([str(word) for word in command], capture_output=True, text=True, timeout=180)
    assert result.returncode == 0, f"{command}: {result.stdout}{result.stderr}"
    return result.stdout


def request(server, method, path, body, headers):
    with contextlib.closing(server):
        server.request(method, path, body and json.dumps(body), {"Content-Type": "application/json", **headers})
        response = server.getresponse()
        text = response.read().decode()
    if response.status >= 300:
        raise OSError(f"{method} {path}: {response.status} {text}")
    return json.loads(text) if text.startswith("{") else text


def api(method, path, body=None, content="application/json"):
    context = ssl.create_default_context(cafile=work / "apiserver.crt")
    server = http.client.HTTPSConnection("127.0.0.1", api_port, timeout=60, context=context)
    return request(server, method, path, body, {"Authorization": "Bearer " + token, "Content-Type": content})


def until(goal, condition, pause=0.5):
    end, problem = time.monotonic() + 180, None
    while time.monotonic() < end:
        try:
            if condition():
                return print("ok:", goal, flush=True)
        except (OSError, http.client.HTTPException) as e:
            problem = e
        time.sleep(pause)
    raise AssertionError(f"{goal}: {problem}")


def background(cleanup, name, *command, **variables):
    with open(work / f"{name}.log", "w") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log, env={**os.environ, **variables})
    cleanup.callback(process.wait)
    cleanup.callback(process.kill)


def start_kubernetes(cleanup):
    run("openssl", "genrsa", "-out", work / "accounts.key", "2048")
    (work / "tokens").write_text(f"{token},admin,admin,system:masters\n")
    store = f"http://127.0.0.1:{store_port}"
    background(cleanup, "kubernetes-store", f"{installation}/bin/jangada", "server", f"--data-dir={work}/store",
               f"--listen-client-urls={store}", f"--listen-peer-urls=http://127.0.0.1:{store_peer_port}",
               JANGADA_MEMORY="512m", JANGADA_JAVA_OPTS="-XX:TieredStopAtLevel=1")
    until("the store of Kubernetes runs",
          lambda: request(http.client.HTTPConnection("127.0.0.1", store_port, timeout=10), "GET", "/health", None, {}))
    background(cleanup, "kubernetes", "kube-apiserver", f"--etcd-servers={store}", "--bind-address=127.0.0.1",
               f"--secure-port={api_port}", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
               f"--cert-dir={work}", f"--token-auth-file={work}/tokens", "--authorization-mode=RBAC",
               "--service-cluster-ip-range=127.1.0.0/24", f"--service-account-issuer=https://127.0.0.1:{api_port}",
               f"--service-account-key-file={work}/accounts.key",
               f"--service-account-signing-key-file={work}/accounts.key")
    until("the API server runs", lambda: api("GET", "/readyz"))
    # These definitions accept any content, because those of the Prometheus Operator are not available.
    for kind in ("PodMonitor", "PrometheusRule"):
        plural, schema = kind.lower() + "s", {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
        api("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
            "metadata": {"name": plural + ".monitoring.coreos.com"},
            "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"kind": kind, "plural": plural},
                     "versions": [{"name": "v1", "served": True, "storage": True,
                                   "schema": {"openAPIV3Schema": schema}}]}})


def create_secrets():
    """Creates the certificate with the commands of docs/server/kubernetes.md."""
    jangada = installation / "bin/jangada"
    run(jangada, "certs", "init", "--dir", certs)
    run(jangada, "certs", "add", "store", "--shared", "--dir", certs, "--host", "store.default.svc.cluster.local",
        "--host", "*.store-peers.default.svc.cluster.local")
    files = {"ca.crt": "ca.crt", "tls.crt": "store.crt", "tls.key": "store.key"}
    for name, data in (("store-tls", {key: (certs / file).read_text() for key, file in files.items()}),
                       ("store-root", {"username": "root", "password": token})):
        api("POST", "/api/v1/namespaces/default/secrets", {"metadata": {"name": name}, "stringData": data})


def helm(*words):
    return run("env", f"HOME={work}", f"KUBECONFIG={work}/none", "helm", *words, f"--kube-token={token}",
               f"--kube-apiserver=https://127.0.0.1:{api_port}", f"--kube-ca-file={work}/apiserver.crt")


def install(replicas, *options):
    values = {"replicas": replicas, "tls.secretName": "store-tls", "auth.secretName": "store-root",
              "backup.enabled": "true", "monitoring.enabled": "true", "resources.limits.memory": "512Mi",
              "resources.requests.memory": "512Mi", "settings.election-timeout": 2000,
              **{"ports." + name: port for name, port in ports.items()}}
    helm("upgrade", "--install", "store", CHART, *(f"--set={key}={value}" for key, value in values.items()), *options)


def check_names():
    """A product has its own service, and this chart under three aliases."""
    shop = work / "shop"
    shutil.copytree(CHART, shop / "charts/jangada")
    (shop / "templates").mkdir()
    (shop / "templates/service.yaml").write_text(json.dumps({
        "apiVersion": "v1", "kind": "Service", "metadata": {"name": "shop-web"}, "spec": {"ports": [{"port": 80}]}}))
    (shop / "Chart.yaml").write_text(json.dumps({
        "apiVersion": "v2", "name": "shop", "version": "1.0.0", "dependencies": [
            {"name": "jangada", "version": "*", "alias": name, "condition": name + ".enabled"} for name in "abc"]}))

    def upgrade(values):
        helm("upgrade", "--install", "shop", shop, "--set=global.team=x,b.nameOverride=kv,c.fullnameOverride=own",
             "--set=a.insecure=true,b.insecure=true,c.insecure=true", "--set=" + values)
        sets = api("GET", "/apis/apps/v1/statefulsets?labelSelector=app.kubernetes.io/instance%3Dshop")["items"]
        return {each["metadata"]["name"]: each["spec"]["selector"]["matchLabels"]["app.kubernetes.io/name"]
                for each in sets}

    assert upgrade("b.enabled=false,c.enabled=false") == {"shop": "jangada"}
    assert upgrade("a.fullnameOverride=shop") == {"shop": "jangada", "shop-kv": "shop-kv", "own": "own"}
    try:
        outcome = upgrade("a.fullnameOverride=other")
    except AssertionError as e:
        outcome = str(e)
    assert "Set fullnameOverride to shop." in outcome, outcome
    print("ok: subcharts get their own names and selectors, and an upgrade does not rename a cluster")


def check_waiver():
    render = ["helm", "template", "store", CHART, "--is-upgrade"]
    plain = subprocess.run(render, capture_output=True, text=True)
    assert plain.returncode != 0 and "set insecure=true" in plain.stderr, plain
    assert "JANGADA_INSECURE" in run(*render, "--set=insecure=true")
    assert "JANGADA_INSECURE" not in run(*render, "--set=tls.secretName=store-tls")


def check_rules():
    """The rules must match the job of this release, and of no other."""
    objects = "/apis/monitoring.coreos.com/v1/namespaces/default/%s/store"
    (endpoint,) = api("GET", objects % "podmonitors")["spec"]["podMetricsEndpoints"]
    (job,) = (rule["replacement"] for rule in endpoint["relabelings"] if rule["targetLabel"] == "job")
    (group,) = api("GET", objects % "prometheusrules")["spec"]["groups"]
    for rule in group["rules"]:
        assert set(re.findall(r'job=~?"[^"]*"', rule["expr"])) == {f'job="{job}"'}, rule


class Client:
    """Writes new keys through the ready pods, and records those that the cluster acknowledges."""

    def __init__(self, kubelet):
        self.kubelet, self.headers, self.acknowledged, self.stopped = kubelet, {}, set(), threading.Event()
        self.context = ssl.create_default_context(cafile=certs / "ca.crt")
        self.context.check_hostname = False
        self.context.load_cert_chain(certs / "store.crt", certs / "store.key")
        self.thread = threading.Thread(target=self.write, daemon=True)

    def call(self, path, **body):
        ready = set(self.kubelet.ready)
        if not ready:
            raise OSError("no pod is ready")
        server = http.client.HTTPSConnection(
            Kubelet.address(min(ready)), ports["client"], timeout=30, context=self.context)
        return request(server, "POST", "/v3/" + path, body, self.headers)

    def enable_users(self):
        self.call("auth/user/add", name="root", password=token)
        self.call("auth/user/grant", user="root", role="root")
        self.call("auth/enable")
        self.log_in()

    def log_in(self):
        self.headers = {}
        self.headers = {"Authorization": self.call("auth/authenticate", name="root", password=token)["token"]}

    def write(self):
        while not self.stopped.wait(0.2):
            key = base64.b64encode(b"key/%d" % time.monotonic_ns()).decode()
            with contextlib.suppress(OSError, http.client.HTTPException):
                self.call("kv/put", key=key)
                self.acknowledged.add(key)

    def keys(self):
        return {pair["key"] for pair in self.call("kv/range", key="AA==", range_end="AA==")["kvs"]}

    def members(self):
        return {member["name"]: member for member in self.call("cluster/member/list", linearizable=True)["members"]}

    def expect(self, goal, count):
        before = len(self.acknowledged)
        until(goal, lambda: self.kubelet.ready == self.kubelet.running.keys() == set(range(count))
              and self.members().keys() == {f"store-{i}" for i in range(count)}
              and len(self.acknowledged) > before)


def scenario(kubelet):
    client = Client(kubelet)
    until("three pods found a cluster", lambda: len(kubelet.ready) == 3)
    client.enable_users()
    client.thread.start()
    install(5)
    client.expect("it grows to five members", 5)
    kubelet.crash(4)
    install(3)
    client.expect("it shrinks to three, although a surplus pod is down", 3)
    kubelet.down.clear()

    previous = client.members()["store-0"]["ID"]
    kubelet.crash(0, 1, 2)
    shutil.rmtree(kubelet.volume(0))
    kubelet.down.remove(0)
    log = work / "store-0.log"
    known = len(log.read_text())
    until("an erased pod founds no cluster while the others are down",
          lambda: "store-1 may have data" in log.read_text()[known:])
    kubelet.down.clear()
    client.expect("the erased pod rejoins", 3)
    assert client.members()["store-0"]["ID"] != previous

    install(1)
    client.expect("it shrinks to one member without losing the majority", 1)
    install(2)
    client.expect("a pod with the volume of a removed member rejoins", 2)

    client.stopped.set()
    client.thread.join()
    assert client.acknowledged <= client.keys(), client.acknowledged - client.keys()
    print(f"ok: all {len(client.acknowledged)} acknowledged writes are stored")

    job = api("GET", "/apis/batch/v1/namespaces/default/cronjobs/store-backup")["spec"]["jobTemplate"]["spec"]
    old = work / "backup/backups/store-backup-20200101T000000Z"
    old.parent.mkdir(parents=True)
    old.touch()
    os.utime(old, (0, 0))
    assert kubelet.start("backup", job["template"]["spec"], "127.0.0.1").wait(180) == 0
    (backup,) = old.parent.iterdir()
    print("ok: the job saves a backup and deletes the old one")

    kubelet.crash(0, 1)
    for ordinal in (0, 1):
        shutil.rmtree(kubelet.volume(ordinal))
    run(installation / "bin/jangada", "snapshot", "restore", backup, "--name=store-0",
        f"--config={work}/store-0/settings/jangada.yaml",
        f"--initial-cluster=store-0=https://store-0.store-peers.default.svc.cluster.local:{ports['peer']}")
    kubelet.down.clear()
    until("the other pod joins a restored pod 0", lambda: len(kubelet.ready) == 2)
    client.log_in()
    assert len(client.members()) == 2 and client.acknowledged <= client.keys()
    start_from_backup(kubelet, client, backup)


def start_from_backup(kubelet, client, backup):
    def erase(*ordinals):
        kubelet.crash(*ordinals)
        for ordinal in ordinals:
            shutil.rmtree(kubelet.volume(ordinal))

    def is_whole():
        client.log_in()
        return len(kubelet.ready) == 3 and sum(not each.get("isLearner") for each in client.members().values()) == 3

    erase(0, 1)
    shutil.rmtree(kubelet.volume(2))
    (work / "restore.json").write_text(json.dumps({
        "restore": {"file": "/seed/backup"},
        "extraVolumes": [{"name": "seed", "persistentVolumeClaim": {"claimName": "store-backup"}}],
        "extraVolumeMounts": [{"name": "seed", "mountPath": "/seed", "readOnly": True}],
        "extraEnv": [{"name": "JANGADA_INITIAL_CLUSTER_TOKEN", "value": "from-extra-env"}]}))
    install(3, f"--values={work}/restore.json")
    log, data = work / "store-0.log", kubelet.volume(0) / "data"
    known = len(log.read_text())
    kubelet.down.clear()
    until("a missing backup founds no cluster", lambda: "seed/backup" in log.read_text()[known:])
    kubelet.crash(0)
    assert not (data / "MEMBER").exists()

    shutil.copy(backup, work / "store-0/seed/backup")
    shutil.rmtree(data)
    kubelet.down.clear()
    until("the restore begins", lambda: (data / "pod-restore.tmp/LOCK").exists() or (data / "MEMBER").exists(), 0.001)
    kubelet.crash(0)
    if not (data / "MEMBER").exists():
        # A later kill also leaves a log without an identity.
        (data / "raft/partial").mkdir(parents=True)
    kubelet.down.clear()
    until("three pods start from a backup, although the restore was killed", is_whole)
    assert client.acknowledged <= client.keys() and "token=from-extra-env" in (data / "MEMBER").read_text()
    assert int(client.call("kv/put", key="bmV3")["header"]["revision"]) > 10 ** 9

    known = len(log.read_text())
    for goal, stop in (("a restarted", kubelet.crash), ("an erased", erase)):
        stop(0)
        kubelet.down.clear()
        until(f"{goal} pod 0 does not restore again", is_whole)
        assert "bmV3" in client.keys() and "restored revision" not in log.read_text()[known:]

    erase(0, 1, 2)
    install(3, f"--values={work}/restore.json")
    kubelet.down.clear()
    until("pod 0 decides after the loss of all volumes",
          lambda: re.search("restored revision|has already started", log.read_text()[known:]))
    assert not (data / "MEMBER").exists() and "kubectl patch configmap store-restore" in log.read_text()[known:]
    api("PATCH", "/api/v1/namespaces/default/configmaps/store-restore", {"data": None}, "application/merge-patch+json")
    until("the same backup is restored again only on request", is_whole)
    client.call("kv/put", key="bmV3")

    # The pods share the parent of their working folders. An absolute path could be mapped to their own /tmp.
    url, key = "file:../archive", work / "age.key"
    run("age-keygen", "-o", key)
    for name, data in (("store-key", {"identity": key.read_text()}), ("store-archive", {"JANGADA_BACKUP_INTERVAL": "1s"})):
        api("POST", "/api/v1/namespaces/default/secrets", {"metadata": {"name": name}, "stringData": data})
    archive = [f"--set=archive.url={url}", "--set=archive.secretName=store-archive",
               f"--set=archive.publicKey={run('age-keygen', '-y', key).strip()}"]
    kubelet.crash(0, 1, 2)
    install(3, *archive, "--set=serviceAccount.annotations.role=backup")
    assert api("GET", "/api/v1/namespaces/default/serviceaccounts/store")["metadata"]["annotations"]["role"] == "backup"
    kubelet.down.clear()
    until("three pods start with an archive", is_whole)
    revision = client.call("kv/put", key="bGFzdA==")["header"]["revision"]
    listing = [installation / "bin/jangada", "backup", "list", f"file:{work}/archive"]
    until("the archive has the last write",
          lambda: f" to {revision} " in subprocess.run(listing, capture_output=True, text=True).stdout)
    erase(0, 1, 2)
    install(3, *archive, f"--set=restore.url={url}", "--set=restore.identitySecretName=store-key")
    kubelet.down.clear()
    until("three pods start from the archive", is_whole)
    assert {"bmV3", "bGFzdA=="} <= client.keys()
    assert int(client.call("kv/put", key="bmV3")["header"]["revision"]) > int(revision) + 1


signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
run("helm", "lint", "--strict", CHART, "--set=tls.secretName=store-tls")
check_waiver()
try:
    with contextlib.ExitStack() as stack:
        start_kubernetes(stack)
        create_secrets()
        install(3)
        check_rules()
        check_names()
        print("ok: helm lint passes, and the API server accepts all objects")
        pods = Kubelet(api, api_port, work / "apiserver.crt", "store", installation, work)
        stack.callback(pods.close)
        scenario(pods)
except Exception:
    for file in sorted(work.glob("*.log")):
        print(f"-- {file.name}", *(line[:300] for line in file.read_text().splitlines()[-15:]), sep="\n")
    raise
