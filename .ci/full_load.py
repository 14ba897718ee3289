"""Fills the buffers, the caches and the index of a server, and checks that it still serves.

Usage: full_load.py HOST:PORT JANGADA KEY_BYTES
Longer keys fill a large index sooner.
"""
import base64
import collections
import http.client
import itertools
import json
import random
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

endpoint, jangada, key_bytes = sys.argv[1:]
outcomes = collections.Counter()


def encoded(data):
    return base64.b64encode(data).decode()


def call(path, body):
    """Returns whether the server has executed the request. It may reject it, or close the connection."""
    server = http.client.HTTPConnection(endpoint, timeout=120)
    try:
        server.request("POST", "/v3/kv/" + path, body)
        response = server.getresponse()
        while response.read(1 << 20):
            pass
        status = response.status
    except (BrokenPipeError, ConnectionResetError, http.client.IncompleteRead):
        status = "closed"
    finally:
        server.close()
    outcomes[f"{path} {status}"] += 1
    return status == 200


def keys(first, end):
    return json.dumps({"key": encoded(first), "range_end": encoded(end)})


large = encoded(random.Random(1).randbytes(1 << 20))


def large_request(number):
    if number % 4 == 3:
        return call("range", keys(b"large/%04d" % (number - 8), b"large/%04d" % number))
    return call("put", '{"key":"%s","value":"%s"}' % (encoded(b"large/%04d" % number), large))


def many_keys(number):
    puts = [{"requestPut": {"key": encoded(b"many/%05d/%03d" % (number, i) + b"." * int(key_bytes))}}
            for i in range(128)]
    return call("txn", json.dumps({"success": puts}))


def index_fill():
    """Returns the used part of the memory for the index."""
    server = http.client.HTTPConnection(endpoint, timeout=120)
    server.request("GET", "/metrics")
    metrics = dict(line.rsplit(" ", 1) for line in server.getresponse().read().decode().splitlines())
    server.close()
    return float(metrics["jangada_index_memory_bytes"]) / float(metrics["jangada_index_memory_limit_bytes"])


subprocess.run([jangada, "bench", "put", "--endpoints", endpoint, "--timeout", "60000", "--clients", "100",
                "--count", "5000", "--value-size", "1024"], check=True, stdout=subprocess.DEVNULL)
with ThreadPoolExecutor(48) as clients:
    assert any(list(clients.map(large_request, range(320)))), outcomes
with ThreadPoolExecutor(8) as clients:
    for first in itertools.count(0, 64):
        if not any(list(clients.map(many_keys, range(first, first + 64)))):
            break
fill = index_fill()
assert fill > 0.9, (fill, outcomes)
# The buffers of the clients must also fit beside the full index.
with ThreadPoolExecutor(48) as clients:
    assert any(list(clients.map(large_request, range(192)))), outcomes
print(f"  index: {fill:.0%}; outcomes:", dict(outcomes))
assert call("range", keys(b"bench/1/", b"bench/10")), outcomes
assert call("deleterange", keys(b"large/", b"large0")), outcomes
