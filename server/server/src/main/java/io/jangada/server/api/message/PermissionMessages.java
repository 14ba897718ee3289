package io.jangada.server.api.message;

import io.jangada.etcd.auth.Permission;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;

/** Converts permissions between the messages of the API and the store. */
public final class PermissionMessages {
    private PermissionMessages() {}

    public static Permission encode(io.jangada.kv.model.Permission permission) {
        return Permission.newBuilder()
                .setPermType(Permission.Type.valueOf(permission.type().name()))
                .setKey(ByteStrings.of(permission.key()))
                .setRangeEnd(ByteStrings.of(permission.rangeEnd()))
                .build();
    }

    /** Returns the permission in a request, or throws an exception if there is none. */
    public static io.jangada.kv.model.Permission decode(AuthRoleGrantPermissionRequest request) {
        if (!request.hasPerm()) {
            throw new KvException(KvError.PERMISSION_NOT_GIVEN);
        }
        Permission given = request.getPerm();
        if (given.getPermType() == Permission.Type.UNRECOGNIZED) {
            throw new UnknownEnumValueException("permission type", given.getPermTypeValue());
        }
        return new io.jangada.kv.model.Permission(
                io.jangada.kv.model.Permission.Type.valueOf(given.getPermType().name()),
                ByteStrings.of(given.getKey()),
                ByteStrings.of(given.getRangeEnd()));
    }
}
