package io.jangada.server.etcdfile;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.jangada.etcd.auth.Permission;
import io.jangada.etcd.auth.UserAddOptions;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.User;
import io.jangada.kv.encoding.AuthRecords;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.mvcc.RecordKeys;
import io.jangada.kv.mvcc.RestoreTable;
import io.jangada.server.auth.PasswordHash;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts the leases, users and roles in the records of a state to the buckets of etcd. */
final class TableExport implements Closeable {
    private static final int MAX_NAMED_USERS = 10;
    private static final int MAX_NAME_BYTES = 32 << 10;

    private final RecordSort leases;
    private final SortedMap<Bytes, byte[]> users = new TreeMap<>();
    private final SortedMap<Bytes, byte[]> roles = new TreeMap<>();
    private final Map<String, String> passwords;
    private final List<String> lockedOut = new ArrayList<>();
    private AuthState.Settings settings = AuthState.EMPTY.settings();
    private boolean hasRootLogin;
    private boolean hasAlarms;
    private long keptBytes;
    private long longestLeaseSeconds;

    /** @param passwords the new passwords of some users, by their names */
    TableExport(Scratch.Place scratch, Map<String, String> passwords) {
        this.leases = new RecordSort(scratch);
        this.passwords = passwords;
    }

    void add(byte[] key, byte[] value) throws IOException {
        switch (key[0]) {
            case RecordKeys.LEASE ->
                addLease(RecordKeys.idOfLease(key), ByteBuffer.wrap(value).getLong());
            case RecordKeys.ALARM -> hasAlarms = true;
            case RecordKeys.SETTINGS -> settings = AuthRecords.settings(value, Bytes.EMPTY);
            case RecordKeys.USER -> addUser(nameOf(key), value);
            case RecordKeys.ROLE -> addRole(nameOf(key), value);
            case RecordKeys.RESTORE ->
                longestLeaseSeconds = RestoreTable.decode(value).leaseSeconds();
            default -> {} // etcd finds the keys of a lease in their versions, and stores no tokens
        }
    }

    private static Bytes nameOf(byte[] key) throws IOException {
        Bytes name = RecordKeys.nameOf(key);
        if (name.isEmpty() || name.length() > MAX_NAME_BYTES) {
            throw new IOException("etcd cannot store a user or role whose name has " + name.length()
                    + " bytes. Delete it, and save another backup");
        }
        return name;
    }

    private void addLease(long id, long ttlSeconds) throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(message, 32);
        out.writeInt64(EtcdSchema.LEASE_ID, id);
        out.writeInt64(EtcdSchema.LEASE_TTL, ttlSeconds);
        out.flush();
        leases.add(EtcdSchema.number(id), message.toByteArray());
    }

    /** A hash that etcd cannot check stays in the file. etcd rejects the login, and an import restores the hash. */
    private void addUser(Bytes name, byte[] record) {
        User user = AuthRecords.user(name.toString(), record);
        String password = passwords.get(user.name());
        String hash = password == null ? user.passwordHash() : PasswordHash.bcryptOf(password);
        if (PasswordHash.isBcrypt(hash)) {
            hasRootLogin |= user.isRoot();
        } else if (!hash.isEmpty()) {
            lockedOut.add(user.name());
        }
        var message = io.jangada.etcd.auth.User.newBuilder()
                .setName(EtcdSchema.byteString(name))
                .setPassword(ByteString.copyFromUtf8(hash))
                .addAllRoles(user.roles())
                .setOptions(UserAddOptions.newBuilder().setNoPassword(hash.isEmpty()));
        keep(users, name, message.build().toByteArray());
    }

    private void addRole(Bytes name, byte[] record) {
        var message = io.jangada.etcd.auth.Role.newBuilder().setName(EtcdSchema.byteString(name));
        for (var permission : AuthRecords.role("", record).permissions()) {
            message.addKeyPermission(Permission.newBuilder()
                    .setPermType(Permission.Type.valueOf(permission.type().name()))
                    .setKey(EtcdSchema.byteString(permission.key()))
                    .setRangeEnd(EtcdSchema.byteString(permission.rangeEnd())));
        }
        keep(roles, name, message.build().toByteArray());
    }

    private void keep(Map<Bytes, byte[]> bucket, Bytes name, byte[] message) {
        bucket.put(name, message);
        keptBytes += (long) name.length() + message.length;
    }

    long heapBytes() {
        return keptBytes + leases.heapBytes();
    }

    /** Adds the buckets. Call this after the last record. */
    void addTo(Map<String, BoltWriter.Content> buckets) throws IOException {
        for (String name : passwords.keySet()) {
            if (!users.containsKey(Bytes.of(name))) {
                throw new IOException("the backup has no user '" + name + "'. Correct the file of --passwords");
            }
        }
        buckets.put(EtcdSchema.LEASES, tree -> leases.forEach(Progress.NONE, "", tree::add));
        buckets.put(EtcdSchema.USERS, contentOf(users));
        buckets.put(EtcdSchema.ROLES, contentOf(roles));
        buckets.put(EtcdSchema.AUTH, tree -> {
            tree.add(Bytes.of(EtcdSchema.AUTH_ENABLED).array(), new byte[] {(byte) (settings.enabled() ? 1 : 0)});
            tree.add(Bytes.of(EtcdSchema.AUTH_REVISION).array(), EtcdSchema.number(settings.revision()));
        });
        if (longestLeaseSeconds > 0) {
            byte[] key = Bytes.of(EtcdSchema.LONGEST_LEASE).array();
            buckets.put(EtcdSchema.JANGADA, tree -> tree.add(key, EtcdSchema.number(longestLeaseSeconds)));
        }
    }

    private static BoltWriter.Content contentOf(SortedMap<Bytes, byte[]> table) {
        return tree -> {
            for (Map.Entry<Bytes, byte[]> row : table.entrySet()) {
                tree.add(row.getKey().array(), row.getValue());
            }
        };
    }

    /** Returns a description of everything that etcd will lack. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (!lockedOut.isEmpty()) {
            int more = lockedOut.size() - MAX_NAMED_USERS;
            notes.add("etcd cannot check the PBKDF2 passwords of these users: "
                    + String.join(", ", lockedOut.subList(0, Math.min(lockedOut.size(), MAX_NAMED_USERS)))
                    + (more > 0 ? " and " + more + " more" : "") + ". "
                    + (settings.enabled() && !hasRootLogin
                            ? "No user with the role root can log in to etcd with a password. Set one"
                            : "Set their passwords in etcd, or")
                    + " with 'jangada snapshot convert --to etcd --passwords FILE'.");
        }
        if (hasAlarms) {
            notes.add("Alarms are not carried over.");
        }
        return notes;
    }

    @Override
    public void close() throws IOException {
        leases.close();
    }
}
