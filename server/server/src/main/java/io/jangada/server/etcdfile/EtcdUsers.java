package io.jangada.server.etcdfile;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.jangada.etcd.rpc.AuthDisableRequest;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthRoleDeleteRequest;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.etcd.rpc.AuthRoleRevokePermissionRequest;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserChangePasswordRequest;
import io.jangada.etcd.rpc.AuthUserDeleteRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.etcd.rpc.AuthUserRevokeRoleRequest;
import io.jangada.kv.auth.KeyRanges;
import io.jangada.kv.model.Permission;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The users and roles in a database of etcd, with the rules by which etcd accepts or rejects an entry of its log. */
final class EtcdUsers {
    private static final String ROOT = "root";

    private final Map<String, List<String>> rolesOfUsers = new HashMap<>();
    private final Map<String, List<Permission>> roles = new HashMap<>();
    private boolean enabled;
    private long revision = 1;

    EtcdUsers(BoltReader file) throws IOException {
        file.forEach(EtcdSchema.AUTH, element -> {
            if (element.name().equals(EtcdSchema.AUTH_ENABLED)) {
                enabled = Arrays.equals(element.value(), new byte[] {1});
            } else if (element.name().equals(EtcdSchema.AUTH_REVISION)) {
                revision = Math.max(1, EtcdSchema.numberIn(element, Long.BYTES));
            }
        });
        file.forEach(EtcdSchema.USERS, element -> {
            var user = TableImport.parse(element, io.jangada.etcd.auth.User.parser(), "a user");
            rolesOfUsers.put(element.name(), user.getRolesList());
        });
        file.forEach(EtcdSchema.ROLES, element -> roles.put(element.name(), TableImport.permissionsOf(element)));
    }

    boolean mayRead(LoggedWrite write, ByteString key, ByteString rangeEnd) {
        return permits(write, Permission.Type::reads, key, rangeEnd);
    }

    boolean mayWrite(LoggedWrite write, ByteString key, ByteString rangeEnd) {
        return permits(write, Permission.Type::writes, key, rangeEnd);
    }

    private boolean permits(LoggedWrite write, Predicate<Permission.Type> type, ByteString key, ByteString rangeEnd) {
        if (!enabled) {
            return true;
        }
        List<Permission> granted = rolesOf(write.user()).stream()
                .flatMap(role -> permissionsOf(role).stream())
                .filter(permission -> type.test(permission.type()))
                .toList();
        return write.authRevision() >= revision
                && (rolesOf(write.user()).contains(ROOT)
                        || KeyRanges.of(granted).containsAll(EtcdSchema.bytes(key), EtcdSchema.bytes(rangeEnd)));
    }

    /** Returns whether etcd would change users, roles or the state of the authentication. */
    boolean areChangedBy(LoggedWrite write) {
        Message request = write.request();
        if (enabled && !rolesOf(write.user()).contains(ROOT)) {
            return false;
        } else if (request instanceof AuthEnableRequest) {
            return !enabled && rolesOf(ROOT).contains(ROOT);
        } else if (request instanceof AuthDisableRequest) {
            return enabled;
        }
        return changesUser(request) || changesRole(request);
    }

    private boolean changesUser(Message request) {
        if (request instanceof AuthUserAddRequest add) {
            return !add.getName().isEmpty() && !rolesOfUsers.containsKey(add.getName());
        } else if (request instanceof AuthUserDeleteRequest delete) {
            return rolesOfUsers.containsKey(delete.getName()) && !isProtected(delete.getName());
        } else if (request instanceof AuthUserChangePasswordRequest change) {
            return rolesOfUsers.containsKey(change.getName());
        } else if (request instanceof AuthUserGrantRoleRequest grant) {
            return rolesOfUsers.containsKey(grant.getUser())
                    && (grant.getRole().equals(ROOT) || roles.containsKey(grant.getRole()))
                    && !rolesOf(grant.getUser()).contains(grant.getRole());
        }
        return request instanceof AuthUserRevokeRoleRequest revoke
                && rolesOf(revoke.getName()).contains(revoke.getRole())
                && !(isProtected(revoke.getName()) && isProtected(revoke.getRole()));
    }

    private boolean changesRole(Message request) {
        if (request instanceof AuthRoleAddRequest add) {
            return !add.getName().isEmpty() && !roles.containsKey(add.getName());
        } else if (request instanceof AuthRoleDeleteRequest delete) {
            return roles.containsKey(delete.getRole()) && !isProtected(delete.getRole());
        } else if (request instanceof AuthRoleGrantPermissionRequest grant) {
            Permission wanted = TableImport.permissionOf(grant.getPerm());
            return roles.containsKey(grant.getName())
                    && wanted != null
                    && !permissionsOf(grant.getName()).contains(wanted);
        }
        return request instanceof AuthRoleRevokePermissionRequest revoke
                && permissionsOf(revoke.getRole()).stream()
                        .anyMatch(permission -> permission.hasKeysOf(
                                EtcdSchema.bytes(revoke.getKey()), EtcdSchema.bytes(revoke.getRangeEnd())));
    }

    private boolean isProtected(String name) {
        return enabled && name.equals(ROOT);
    }

    private List<String> rolesOf(String user) {
        return rolesOfUsers.getOrDefault(user, List.of());
    }

    private List<Permission> permissionsOf(String role) {
        return roles.getOrDefault(role, List.of());
    }
}
