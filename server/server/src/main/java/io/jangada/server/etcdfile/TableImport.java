package io.jangada.server.etcdfile;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.Role;
import io.jangada.kv.auth.User;
import io.jangada.kv.encoding.AuthRecords;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.Permission;
import io.jangada.kv.model.RestoreState;
import io.jangada.kv.mvcc.Meta;
import io.jangada.kv.mvcc.RecordKeys;
import io.jangada.kv.mvcc.RestoreTable;
import io.jangada.server.auth.PasswordHash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the leases, users and roles in a file of etcd to records of a state. */
final class TableImport {
    private final RecordSort records;
    private final long index;
    private int streamVersion = Meta.FIRST_FORMAT;
    private boolean authEnabled;
    private long authRevision = 1;

    /** @param index the applied index of the state */
    TableImport(RecordSort records, long index) {
        this.records = records;
        this.index = index;
    }

    /** Adds the records, and returns the format version of a stream with them. */
    int run(BoltReader file) throws IOException {
        file.forEach(EtcdSchema.LEASES, this::addLease);
        file.forEach(EtcdSchema.AUTH, this::readSetting);
        file.forEach(EtcdSchema.USERS, this::addUser);
        file.forEach(EtcdSchema.ROLES, this::addRole);
        if (streamVersion == Meta.FORMAT_WITH_USERS || authEnabled || authRevision > 1) {
            addAuth(
                    RecordKeys.SETTINGS,
                    new byte[0],
                    AuthRecords.encode(new AuthState.Settings(authEnabled, authRevision, Bytes.EMPTY)));
        }
        file.forEach(EtcdSchema.JANGADA, this::addLongestLease);
        return streamVersion;
    }

    private void addLongestLease(BoltReader.Element element) throws IOException {
        if (element.name().equals(EtcdSchema.LONGEST_LEASE)) {
            long seconds = Math.min(EtcdSchema.numberIn(element, Long.BYTES), LeaseGrantRequest.MAX_TTL_SECONDS);
            records.add(new byte[] {RecordKeys.RESTORE}, RestoreTable.encode(new RestoreState(seconds, "", 0, 0, 0)));
            streamVersion = Meta.FORMAT_OF_0_8;
        }
    }

    private void addLease(BoltReader.Element element) throws IOException {
        long id = 0;
        long ttl = 0;
        CodedInputStream in = CodedInputStream.newInstance(element.value());
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_VARINT) {
                    throw element.damaged("a lease has a field that is not a number");
                }
                long value = in.readInt64();
                id = WireFormat.getTagFieldNumber(tag) == EtcdSchema.LEASE_ID ? value : id;
                ttl = WireFormat.getTagFieldNumber(tag) == EtcdSchema.LEASE_TTL ? value : ttl;
            }
        } catch (InvalidProtocolBufferException e) {
            throw invalid(element, "a lease", e);
        }
        if (id == 0
                || ttl > LeaseGrantRequest.MAX_TTL_SECONDS
                || !Bytes.wrap(element.key).equals(Bytes.wrap(EtcdSchema.number(id)))) {
            throw element.damaged("a lease has an impossible ID or time to live");
        }
        byte[] lease = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(Math.max(1, ttl))
                .putLong(index)
                .array();
        records.add(RecordKeys.lease(id), lease);
        streamVersion = Meta.FORMAT_WITH_LEASES;
    }

    private void readSetting(BoltReader.Element element) throws IOException {
        if (element.name().equals(EtcdSchema.AUTH_ENABLED)) {
            byte[] value = element.value();
            if (value.length != 1 || (value[0] & ~1) != 0) {
                throw element.damaged("authentication is neither enabled nor disabled");
            }
            authEnabled = value[0] == 1;
        } else if (element.name().equals(EtcdSchema.AUTH_REVISION)) {
            authRevision = Math.max(1, EtcdSchema.numberIn(element, Long.BYTES));
        }
    }

    private void addUser(BoltReader.Element element) throws IOException {
        var stored = parse(element, io.jangada.etcd.auth.User.parser(), "a user");
        String hash = stored.getPassword().toStringUtf8();
        if (stored.getOptions().getNoPassword()) {
            hash = "";
        } else if (!PasswordHash.isValid(hash)) {
            // In etcd, such a user cannot log in either, but can get a password.
            hash = PasswordHash.OF_NO_PASSWORD_IN_BCRYPT;
        }
        List<String> roles = stored.getRolesList().stream().distinct().sorted().toList();
        addAuth(RecordKeys.USER, element.key, AuthRecords.encode(new User(element.name(), hash, authRevision, roles)));
    }

    private void addRole(BoltReader.Element element) throws IOException {
        addAuth(RecordKeys.ROLE, element.key, AuthRecords.encode(new Role(element.name(), permissionsOf(element))));
    }

    /** Returns the permissions of a role, ordered by key. */
    static List<Permission> permissionsOf(BoltReader.Element role) throws IOException {
        List<Permission> permissions = new ArrayList<>();
        for (var stored :
                parse(role, io.jangada.etcd.auth.Role.parser(), "a role").getKeyPermissionList()) {
            if (stored.getPermType() == io.jangada.etcd.auth.Permission.Type.UNRECOGNIZED) {
                throw role.damaged("a permission has an unknown type");
            }
            Permission permission = permissionOf(stored);
            if (permission != null) {
                permissions.add(permission);
            }
        }
        permissions.sort(Comparator.comparing(Permission::key).thenComparing(Permission::rangeEnd));
        return permissions;
    }

    /** Returns null if the permission permits nothing. */
    static @Nullable Permission permissionOf(io.jangada.etcd.auth.Permission stored) {
        Bytes key = EtcdSchema.bytes(stored.getKey());
        Bytes end = EtcdSchema.bytes(stored.getRangeEnd());
        // Old versions of etcd store ranges without keys. The store would permit the first key of such a range.
        boolean hasKeys = end.isEmpty() || end.equals(Bytes.wrap(new byte[1])) || key.compareTo(end) < 0;
        return hasKeys && stored.getPermType() != io.jangada.etcd.auth.Permission.Type.UNRECOGNIZED
                ? new Permission(Permission.Type.valueOf(stored.getPermType().name()), key, end)
                : null;
    }

    private void addAuth(byte type, byte[] name, byte[] value) throws IOException {
        records.add(RecordKeys.named(type, Bytes.wrap(name)), value);
        streamVersion = Meta.FORMAT_WITH_USERS;
    }

    /** Returns the value of the element as a protobuf message. */
    static <T> T parse(BoltReader.Element element, Parser<T> parser, String what) throws IOException {
        try {
            return parser.parseFrom(element.value());
        } catch (InvalidProtocolBufferException e) {
            throw invalid(element, what, e);
        }
    }

    private static IOException invalid(BoltReader.Element element, String what, Exception cause) {
        IOException damage = element.damaged(what + " is not a valid protobuf message");
        damage.initCause(cause);
        return damage;
    }
}
