"""Uses the client python3-etcd3gw (JSON gateway) as an application does. Arguments: host and port."""
import sys
import threading

import etcd3gw

client = etcd3gw.client(host=sys.argv[1], port=int(sys.argv[2]), timeout=50)

client.put("gw/a", "1")
assert client.get("gw/a") == [b"1"]
assert client.create("gw/b", "2") and not client.create("gw/b", "3")
assert client.replace("gw/b", "2", "4")
assert [value for value, _ in client.get_prefix("gw/")] == [b"1", b"4"]

events, cancel = client.watch_prefix("gw/watched/")
threading.Timer(0.2, lambda: client.put("gw/watched/x", "5")).start()
assert next(events)["kv"]["value"] == b"5"
cancel()

lease = client.lease(ttl=60)
client.put("gw/leased", "6", lease=lease)
assert lease.ttl() > 50 and lease.keys() == [b"gw/leased"] and lease.refresh() == 60
lease.revoke()
assert client.get("gw/leased") == []

with client.lock("gw-lock", ttl=20) as lock:
    assert lock.is_acquired()

assert client.status()["version"].startswith("3.")
assert len(client.members()) == 3
assert client.delete_prefix("gw/")
print("all calls succeeded")
