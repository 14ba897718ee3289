package io.jangada.server.rpc;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The paths of the JSON gateway after their prefix, with their gRPC methods. All but the logout are those of etcd. */
final class JsonPaths {
    private static final Map<String, String> METHODS = methods();

    private JsonPaths() {}

    private static Map<String, String> methods() {
        Map<String, String> all = new TreeMap<>();
        add(all, "kv", "etcdserverpb.KV", "range=Range put=Put deleterange=DeleteRange txn=Txn compaction=Compact");
        add(all, "", "etcdserverpb.Watch", "watch=Watch");
        add(all, "lease", "etcdserverpb.Lease", "grant=LeaseGrant keepalive=LeaseKeepAlive");
        for (String prefix : new String[] {"lease", "kv/lease"}) {
            add(all, prefix, "etcdserverpb.Lease", "revoke=LeaseRevoke timetolive=LeaseTimeToLive leases=LeaseLeases");
        }
        add(
                all,
                "cluster/member",
                "etcdserverpb.Cluster",
                "add=MemberAdd remove=MemberRemove update=MemberUpdate list=MemberList promote=MemberPromote");
        add(
                all,
                "maintenance",
                "etcdserverpb.Maintenance",
                "alarm=Alarm status=Status defragment=Defragment hash=Hash hashkv=HashKV snapshot=Snapshot"
                        + " transfer-leadership=MoveLeader downgrade=Downgrade");
        add(
                all,
                "auth",
                "etcdserverpb.Auth",
                "enable=AuthEnable disable=AuthDisable status=AuthStatus authenticate=Authenticate");
        add(
                all,
                "auth/user",
                "etcdserverpb.Auth",
                "add=UserAdd get=UserGet list=UserList delete=UserDelete changepw=UserChangePassword"
                        + " grant=UserGrantRole revoke=UserRevokeRole");
        add(
                all,
                "auth/role",
                "etcdserverpb.Auth",
                "add=RoleAdd get=RoleGet list=RoleList delete=RoleDelete grant=RoleGrantPermission"
                        + " revoke=RoleRevokePermission");
        add(all, "auth", "jangada.admin.Admin", "logout=Logout");
        add(all, "lock", "v3lockpb.Lock", "lock=Lock unlock=Unlock");
        add(
                all,
                "election",
                "v3electionpb.Election",
                "campaign=Campaign proclaim=Proclaim leader=Leader observe=Observe resign=Resign");
        return Map.copyOf(all);
    }

    private static void add(Map<String, String> all, String prefix, String service, String names) {
        for (String name : names.split(" ")) {
            int equals = name.indexOf('=');
            String last = name.substring(0, equals);
            all.put(prefix.isEmpty() ? last : prefix + "/" + last, service + "/" + name.substring(equals + 1));
        }
    }

    /** Returns the full name of the method at this path, or null. */
    static @Nullable String methodAt(String path) {
        return METHODS.get(path);
    }
}
