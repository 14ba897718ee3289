"""Fills the buffers, the caches and the index of a server, and checks that it still serves.

Usage: full_load.py HOST:PORT JANGADA
"""
import base64
import collections
import http.client
import json
import random
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

endpoint, jangada = sys.argv[1:]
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
    puts = [{"requestPut": {"key": encoded(b"many/%05d/%03d" % (number, i) + b"." * 500)}} for i in range(128)]
    return call("txn", json.dumps({"success": puts}))


subprocess.run([jangada, "bench", "put", "--endpoints", endpoint, "--timeout", "60000", "--clients", "100",
                "--count", "5000", "--value-size", "1024"], check=True, stdout=subprocess.DEVNULL)
with ThreadPoolExecutor(48) as clients:
    assert any(list(clients.map(large_request, range(320)))), outcomes
with ThreadPoolExecutor(8) as clients:
    assert any(list(clients.map(many_keys, range(500)))), outcomes
print("  outcomes:", dict(outcomes))
assert call("range", keys(b"bench/1/", b"bench/10")), outcomes
assert call("deleterange", keys(b"large/", b"large0")), outcomes
