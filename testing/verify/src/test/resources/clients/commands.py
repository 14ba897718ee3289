"""Executes commands from standard input through a client library: etcd3 (gRPC) or etcd3gw (JSON gateway).

Arguments: library, host and port. Each command gets one line: "answer ..." or "error ...". Each watched value gets a
line "event ...".
"""
import sys
import threading

LIBRARY, HOST, PORT = sys.argv[1], sys.argv[2], int(sys.argv[3])
output = threading.Lock()


def say(kind, text):
    with output:
        print(kind, text, flush=True)


class Etcd3:
    def __init__(self):
        import etcd3
        self.client = etcd3.client(host=HOST, port=PORT, timeout=50)

    def put(self, key, version, value):
        done, _ = self.client.transaction(
            compare=[self.client.transactions.version(key) == int(version)],
            success=[self.client.transactions.put(key, value)],
            failure=[])
        return done

    def get(self, key):
        return self.client.get(key)[0].decode()

    def watch(self, key):
        return self.client.watch(key)[0]

    def value(self, event):
        return event.value


class Etcd3Gateway:
    def __init__(self):
        import etcd3gw
        self.client = etcd3gw.client(host=HOST, port=PORT, timeout=50)

    def put(self, key, version, value):
        from etcd3gw.utils import _encode
        answer = self.client.transaction({
            "compare": [{"key": _encode(key), "result": "EQUAL", "target": "VERSION", "version": int(version)}],
            "success": [{"request_put": {"key": _encode(key), "value": _encode(value)}}],
            "failure": []})
        return answer.get("succeeded", False)

    def get(self, key):
        return self.client.get(key)[0].decode()

    def watch(self, key):
        return self.client.watch(key)[0]

    def value(self, event):
        return event["kv"]["value"]


def report(library, events):
    for event in events:
        say("event", library.value(event).decode())


def renew(leases, seconds):
    """Renews leases until the program ends. A renewal fails while there is no leader."""
    while True:
        for lease in leases:
            try:
                lease.refresh()
            except Exception as problem:
                say("renewal", repr(problem))
        threading.Event().wait(seconds)


def execute(library, command, *words):
    if command == "watch":
        events = library.watch(*words)
        threading.Thread(target=report, args=(library, events), daemon=True).start()
        return "watching"
    if command == "hold":
        name, ttl = words[0], int(words[1])
        lease = library.client.lease(ttl)
        library.client.put("leased/" + name, name, lease=lease)
        lock = library.client.lock(name, ttl=ttl)
        assert lock.acquire()
        threading.Thread(target=renew, args=([lease, lock], ttl / 4), daemon=True).start()
        return "leased/" + name + " " + lock.key
    return getattr(library, command)(*words)


library = Etcd3() if LIBRARY == "etcd3" else Etcd3Gateway()
for line in sys.stdin:
    try:
        say("answer", execute(library, *line.split()))
    except Exception as problem:
        say("error", repr(problem))
