"""Runs the pods of a StatefulSet as local processes, in place of the controller, the kubelet and the DNS of Kubernetes.

Commands, variables, volumes and probes come from the objects in the API server. Each pod has its own loopback address,
and its mount paths are replaced by folders. Java resolves names from a file, in which a service has its ready pods.
"""
import base64
import http.client
import os
import re
import subprocess
import threading


class Kubelet:
    def __init__(self, api, api_port, api_certificate, name, installation, work):
        self.api, self.api_port, self.api_certificate = api, api_port, api_certificate
        self.name, self.installation, self.work = name, installation, work
        self.hosts = work / "hosts"
        self.running, self.stopping, self.ready, self.down = {}, set(), set(), set()
        self.lock, self.closed = threading.Lock(), threading.Event()
        self.thread = threading.Thread(target=self.loop, daemon=True)
        self.thread.start()

    @staticmethod
    def address(ordinal):
        return f"127.0.0.{10 + ordinal}"

    def volume(self, ordinal):
        return self.work / f"{self.name}-{ordinal}" / "data"

    def data(self, kind, name):
        data = self.api("GET", f"/api/v1/namespaces/default/{kind}/{name}")["data"]
        return {key: base64.b64decode(text).decode() if kind == "secrets" else text for key, text in data.items()}

    def start(self, pod, spec, address):
        """Starts the container of a pod."""
        container, folder = spec["containers"][0], self.work / pod
        paths = {mount["mountPath"]: folder / mount["name"] for mount in container["volumeMounts"]}
        for path in paths.values():
            path.mkdir(parents=True, exist_ok=True)

        def local(text):
            text = re.sub("|".join(map(re.escape, paths)), lambda found: str(paths[found[0]]), text)
            return text.replace("0.0.0.0", address)

        for volume in spec["volumes"]:
            files = {}
            if "configMap" in volume:
                files = self.data("configmaps", volume["configMap"]["name"])
            elif "secret" in volume:
                files = self.data("secrets", volume["secret"]["secretName"])
            for file, text in files.items():
                (folder / volume["name"] / file).write_text(local(text) if "configMap" in volume else text)
        env = {}
        for source in container.get("envFrom", []):
            env.update(self.data("secrets", source["secretRef"]["name"]))
        for variable in container["env"]:
            source = variable.get("valueFrom", {})
            if "secretKeyRef" in source:
                value = self.data("secrets", source["secretKeyRef"]["name"])[source["secretKeyRef"]["key"]]
            elif source:
                value = {"metadata.name": pod}[source["fieldRef"]["fieldPath"]]
            else:
                value = local(re.sub(r"\$\((\w+)\)", lambda found: env[found[1]], variable["value"]))
            env[variable["name"]] = value
        env.update(
            PATH=f"{self.installation}/bin:{os.environ['PATH']}",
            JAVA_HOME=os.environ.get("JAVA_HOME", ""),
            JAVA_TOOL_OPTIONS=f"-Djdk.net.hosts.file={self.hosts} -XX:TieredStopAtLevel=1"
                              " -Djangada.password.rounds=5000",
            JANGADA_MEMORY=container["resources"]["limits"]["memory"],
            KUBERNETES_SERVICE_HOST="127.0.0.1",
            KUBERNETES_SERVICE_PORT=str(self.api_port))
        command = [local(word) for word in container["command"] + container["args"]]
        if "serviceAccountName" in spec:
            command.append(f"--service-account={self.account(spec['serviceAccountName'], folder / 'account')}")
        with open(self.work / f"{pod}.log", "a") as log:
            return subprocess.Popen(command, env=env, cwd=folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def account(self, name, folder):
        token = self.api("POST", f"/api/v1/namespaces/default/serviceaccounts/{name}/token", {"spec": {}})
        folder.mkdir(exist_ok=True)
        (folder / "token").write_text(token["status"]["token"])
        (folder / "namespace").write_text("default")
        (folder / "ca.crt").write_text(self.api_certificate.read_text())
        return folder

    def passes(self, ordinal, container, probe):
        check = container[probe]["httpGet"]
        port = next(port["containerPort"] for port in container["ports"] if port["name"] == check["port"])
        pod = http.client.HTTPConnection(self.address(ordinal), port, timeout=container[probe]["timeoutSeconds"])
        try:
            pod.request("GET", check["path"])
            return pod.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            pod.close()

    def publish(self, service):
        domain = "default.svc.cluster.local"
        lines = [f"{self.address(pod)} {self.name}-{pod}.{service}.{domain}\n" for pod in self.running]
        lines += [f"{self.address(pod)} {self.name}.{domain}\n" for pod in sorted(self.ready, reverse=True)]
        self.hosts.with_suffix(".new").write_text("".join(lines))
        self.hosts.with_suffix(".new").replace(self.hosts)

    def step(self):
        wanted = self.api("GET", f"/apis/apps/v1/namespaces/default/statefulsets/{self.name}")["spec"]
        spec = wanted["template"]["spec"]
        for ordinal, process in list(self.running.items()):
            if process.poll() is not None:
                del self.running[ordinal]
                self.stopping.discard(ordinal)
            elif ordinal >= wanted["replicas"] and ordinal not in self.stopping:
                self.stopping.add(ordinal)
                process.terminate()
        for ordinal in set(range(wanted["replicas"])) - self.running.keys() - self.down:
            self.running[ordinal] = self.start(f"{self.name}-{ordinal}", spec, self.address(ordinal))
        self.ready = {
            ordinal for ordinal in self.running.keys() - self.stopping
            if all(self.passes(ordinal, spec["containers"][0], kind + "Probe")
                   for kind in ("startup", "liveness", "readiness"))}
        self.publish(wanted["serviceName"])

    def loop(self):
        while not self.closed.wait(0.5):
            with self.lock:
                self.step()

    def crash(self, *ordinals):
        """Kills these pods, which stay down while they are in the set 'down'."""
        with self.lock:
            for ordinal in ordinals:
                self.down.add(ordinal)
                self.ready.discard(ordinal)
                if process := self.running.pop(ordinal, None):
                    process.kill()
                    process.wait()

    def close(self):
        self.closed.set()
        self.thread.join()
        self.crash(*self.running)
