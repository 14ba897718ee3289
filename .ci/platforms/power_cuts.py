"""One boot of power-cuts.guest: starts servers, checks the writes of the earlier boots, and writes until the next cut.

Usage: power_cuts.py BOOT CUTS EARLIER_OUTPUT JANGADA FOLDER
FOLDER has the mount points ext4 and xfs.
"""
import base64
import http.client
import itertools
import json
import os
import random
import signal
import subprocess
import sys
import threading
import time

boot, cuts = map(int, sys.argv[1:3])
earlier_output, jangada, mounts = sys.argv[3:]
with open(earlier_output, errors="replace") as output:
    earlier = [line.split() for line in output]

PORTS = {"ext4": 23790, "xfs": 23792}
# A server has these files only while it takes a snapshot. None means a cut at a random write.
MOMENTS = [("ext4", "raft/snapshot.tmp"), ("xfs", "raft/snapshot.tmp"), ("ext4", "kv/captured"), ("xfs", "kv/captured"),
           None]


def say(line):
    os.write(1, f"{line}\n".encode())


def fail(reason):
    say(f"FAILED: {reason}")
    os._exit(1)


def encoded(data):
    return base64.b64encode(data).decode()


def value_of(key):
    source = random.Random(key)
    return encoded(source.randbytes(source.randint(1, 6000 if source.random() < 0.05 else 100)))


class Server:
    def __init__(self, name, syncs=True):
        self.name = name
        self.data = f"{mounts}/{name}/data"
        self.acknowledged = threading.Semaphore(0)
        self.process = subprocess.Popen(
            ([] if syncs else ["eatmydata"])
            + [jangada, "server", "--data-dir", self.data, "--listen-client-urls", f"http://127.0.0.1:{PORTS[name]}",
               "--listen-peer-urls", f"http://127.0.0.1:{PORTS[name] + 1}", "--request-timeout", "60000",
               "--slow-request", "0", "--snapshot-count", "25" if syncs else "100000",
               "--snapshot-catchup-entries", "5"],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.ready = threading.Event()
        threading.Thread(target=self.follow_log, daemon=True).start()
        self.ready.wait()

    def follow_log(self):
        for line in self.process.stdout:
            if "ready to serve" in line:
                self.ready.set()
            elif "INFO" not in line and "MacAddressUtil" not in line:
                say(f"  {self.name}: {line.rstrip()}")
            # The server could rebuild a damaged store from its log, which would hide a missing sync.
            if "damaged" in line:
                fail(f"the cut has damaged a file on {self.name}: {line}")
        fail(f"the server on {self.name} has exited with code {self.process.wait()}")

    def connect(self):
        return http.client.HTTPConnection("127.0.0.1", PORTS[self.name])

    def call(self, connection, method, **body):
        connection.request("POST", "/v3/kv/" + method, json.dumps(body).encode())
        response = connection.getresponse()
        if response.status != 200:
            fail(f"{method} on {self.name}: {response.read()}")
        return json.load(response)

    def find_lost(self):
        """Returns the acknowledged keys that lack their value or revision, and the number of all acknowledged keys."""
        expected = [line[2:] for line in earlier if line[:2] == ["@put", self.name]]
        found = self.call(self.connect(), "range", key=encoded(b"0"), range_end=encoded(b":")).get("kvs", [])
        stored = {base64.b64decode(kv["key"]).decode(): (kv["value"], kv["mod_revision"]) for kv in found}
        return [key for key, revision in expected if stored.get(key) != (value_of(key), revision)], len(expected)

    def check(self):
        lost, total = self.find_lost()
        if lost or not total:
            fail(f"after cut {boot - 1}, {self.name} has lost {len(lost)} of {total} acknowledged writes: {lost[:10]}")
        return total

    def fill_log(self):
        """Fills the first segment within three boots. After its compaction, the log cannot restore the early writes."""
        subprocess.run(["etcdctl", "--endpoints", f"127.0.0.1:{PORTS[self.name]}", "--dial-timeout", "60s",
                        "--command-timeout", "60s", "put", "filler"],
                       input=b"." * 1_450_000, stdout=subprocess.DEVNULL, check=True)

    def oldest_segment(self):
        return min(file for file in os.listdir(f"{self.data}/raft") if file.endswith(".log"))

    def write(self, client):
        connection = self.connect()
        for number in itertools.count():
            key = f"{boot}/{client}/{number}"
            response = self.call(connection, "put", key=encoded(key.encode()), value=value_of(key))
            say(f"@put {self.name} {key} {response['header']['revision']}")
            self.acknowledged.release()

    def freeze_in_snapshot(self, file):
        """Suspends the server while it has this file, because a snapshot could end before the cut takes effect."""
        path = f"{self.data}/{file}"
        while True:
            time.sleep(random.uniform(0, 0.004))
            if os.path.exists(path):
                self.process.send_signal(signal.SIGSTOP)
                os.waitpid(self.process.pid, os.WUNTRACED)
                if os.path.exists(path):
                    say(f"@snapshot {self.name}")
                    return
                self.process.send_signal(signal.SIGCONT)


def start_load(servers):
    """Starts clients that write until the cut, and waits for some writes on each server."""
    for server, client in itertools.product(servers, range(3)):
        threading.Thread(target=server.write, args=[client], daemon=True).start()
    for server in servers * random.randint(30, 60):
        server.acknowledged.acquire()


def cut_power(description):
    say(f"{description}\n@cut")
    threading.Event().wait()


def cut_under_load():
    servers = {name: Server(name) for name in PORTS}
    for server in servers.values():
        if boot > 1:
            server.check()
        if boot <= 3:
            server.fill_log()
    start_load(list(servers.values()))
    moment = MOMENTS[(boot - 1) % len(MOMENTS)]
    if moment:
        servers[moment[0]].freeze_in_snapshot(moment[1])
    cut_power(f"cut {boot}: " + ("while %s has %s" % moment if moment else "at a random write"))


def report_and_cut_control():
    control = Server("ext4", syncs=False)
    for server in control, Server("xfs"):
        snapshots = earlier.count(["@snapshot", server.name])
        if not snapshots:
            fail(f"no cut has hit a snapshot on {server.name}")
        say(f"ok: {server.name} has all {server.check()} acknowledged writes after {cuts} cuts,"
            f" at least {snapshots} of them during a snapshot. Its oldest segment is {server.oldest_segment()}")
    # The files of the start must be durable, so that the control can start again.
    os.sync()
    start_load([control])
    cut_power("cut of the control")


def check_control():
    lost, _ = Server("ext4").find_lost()
    if not lost:
        fail("a server without syncs has lost nothing, so the cuts prove nothing")
    say(f"ok: the control without syncs has lost {len(lost)} acknowledged writes")


threading.excepthook = lambda failure: fail(repr(failure.exc_value))
if boot <= cuts:
    cut_under_load()
elif boot == cuts + 1:
    report_and_cut_control()
else:
    check_control()
