"""Uses the client python3-etcd3 (gRPC) as an application does. Arguments: host, port, and a file for a backup."""
import sys
import threading

import etcd3

host, port = sys.argv[1], int(sys.argv[2])
client = etcd3.client(host=host, port=port, timeout=50)

client.put("py/a", "1")
client.put("py/b", "2")
assert client.get("py/a")[0] == b"1"
assert [value for value, _ in client.get_prefix("py/")] == [b"1", b"2"]
assert client.replace("py/a", "1", "3") and not client.replace("py/a", "1", "4")
done, _ = client.transaction(
    compare=[client.transactions.version("py/a") > 0],
    success=[client.transactions.put("py/c", "5")],
    failure=[client.transactions.delete("py/a")])
assert done and client.get("py/c")[0] == b"5"

events, cancel = client.watch_prefix("py/watched/")
threading.Timer(0.2, lambda: client.put("py/watched/x", "6")).start()
assert next(events).value == b"6"
cancel()

lease = client.lease(60)
client.put("py/leased", "7", lease=lease)
assert lease.remaining_ttl > 50 and lease.keys == [b"py/leased"]
assert lease.refresh()[0].TTL == 60
lease.revoke()
assert client.get("py/leased")[0] is None

with client.lock("py-lock", ttl=20) as lock:
    assert lock.is_acquired()
    assert not client.lock("py-lock", ttl=20).acquire(timeout=0)

status = client.status()
assert status.leader is not None and status.db_size > 0
assert len(list(client.members)) == 3
assert client.delete_prefix("py/").deleted == 4
assert list(client.get_prefix("py/")) == []
client.defragment()
assert list(client.list_alarms()) == []
with open(sys.argv[3], "wb") as backup:
    client.snapshot(backup)
    assert backup.tell() > 100
print("all calls succeeded")
