package io.jangada.server.etcdfile;

import static io.jangada.kv.model.LeaseGrantRequest.MAX_TTL_SECONDS;

import com.google.protobuf.ByteString;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.AlarmMember;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmType;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.kv.auth.KeyRanges;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.Permission;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Counts the writes in the log of etcd that its database lacks.
 *
 * <p>The applied index in the database does not decide that. etcd 3.4 saves it only with changes of keys or users, so
 * even after a normal stop, the log continues with failed requests and with leases that the database has. So this class
 * asks for each later entry whether etcd would change the database. It keeps only the keys in memory that these entries
 * name.
 */
final class MissingWrites {
    private final EtcdUsers users;
    private final Set<Permission> namedRanges = new HashSet<>();
    private final Set<Long> namedLeases = new HashSet<>();
    private final NavigableMap<Bytes, KeyValue> keys = new TreeMap<>();
    private final Set<Long> leasesWithKeys = new HashSet<>();
    private final Set<Long> leases = new HashSet<>();
    private final Set<AlarmMember> alarms = new HashSet<>();
    private long revision = 1;
    private long compactRevision;
    private long missing;

    private MissingWrites(EtcdUsers users) {
        this.users = users;
    }

    /**
     * Returns 0 if the database is complete. Otherwise returns an upper bound: each write after the first missing one
     * counts, because its outcome can depend on that one.
     *
     * @param log the entries after the applied index of the database
     */
    static long count(BoltReader file, EtcdLog log) throws IOException {
        MissingWrites check = new MissingWrites(new EtcdUsers(file));
        LoggedWrite.forEach(log, check::collectNames);
        check.readTables(file);
        if (!check.namedRanges.isEmpty() || !check.namedLeases.isEmpty()) {
            check.readKeys(file);
        }
        Set<Long> stored = Set.copyOf(check.leases);
        LoggedWrite.forEach(log, check::replay);
        return check.missing
                + check.namedLeases.stream()
                        .filter(id -> stored.contains(id) != check.leases.contains(id))
                        .count();
    }

    private void collectNames(LoggedWrite write) {
        collectNames(write.asTransaction());
        if (write.request() instanceof LeaseGrantRequest grant) {
            namedLeases.add(grant.getID());
        } else if (write.request() instanceof LeaseRevokeRequest revoke) {
            namedLeases.add(revoke.getID());
        }
        namedLeases.remove(0L);
    }

    private void collectNames(TxnRequest transaction) {
        transaction.getCompareList().forEach(compare -> name(compare.getKey(), compare.getRangeEnd()));
        bothBranches(transaction).forEach(operation -> {
            if (operation.hasRequestTxn()) {
                collectNames(operation.getRequestTxn());
            } else if (operation.hasRequestPut()) {
                name(operation.getRequestPut().getKey(), ByteString.EMPTY);
                namedLeases.add(operation.getRequestPut().getLease());
            } else if (operation.hasRequestDeleteRange()) {
                DeleteRangeRequest deletion = operation.getRequestDeleteRange();
                name(deletion.getKey(), deletion.getRangeEnd());
            }
        });
    }

    private void name(ByteString key, ByteString rangeEnd) {
        namedRanges.add(new Permission(Permission.Type.READ, EtcdSchema.bytes(key), EtcdSchema.bytes(rangeEnd)));
    }

    private void readTables(BoltReader file) throws IOException {
        file.forEach(EtcdSchema.LEASES, element -> {
            if (element.key.length == Long.BYTES) {
                leases.add(ByteBuffer.wrap(element.key).getLong());
            }
        });
        file.forEach(EtcdSchema.ALARMS, element -> alarms.add(AlarmMember.parseFrom(element.key)));
        file.forEach(EtcdSchema.META, element -> {
            if (element.name().equals(EtcdSchema.SCHEDULED_COMPACTION)) {
                compactRevision = EtcdSchema.numberIn(element, EtcdSchema.POSITION_BYTES);
                revision = Math.max(revision, compactRevision);
            }
        });
    }

    private void readKeys(BoltReader file) throws IOException {
        KeyRanges named = KeyRanges.of(List.copyOf(namedRanges));
        file.forEach(EtcdSchema.KEYS, element -> {
            if (element.key.length < EtcdSchema.POSITION_BYTES) {
                throw element.damaged("the key of a version is not a revision");
            }
            revision = Math.max(revision, ByteBuffer.wrap(element.key).getLong());
            KeyValue version = TableImport.parse(element, KeyValue.parser(), "a version");
            Bytes key = EtcdSchema.bytes(version.getKey());
            // A deletion has no version number.
            if (version.getVersion() > 0
                    && (named.containsAll(key, Bytes.EMPTY) || namedLeases.contains(version.getLease()))) {
                keys.put(key, version);
            } else {
                keys.remove(key);
            }
        });
        keys.values().forEach(version -> leasesWithKeys.add(version.getLease()));
    }

    private void replay(LoggedWrite write) {
        if (write.request() instanceof AlarmRequest request) {
            AlarmMember alarm = AlarmMember.newBuilder()
                    .setMemberID(request.getMemberID())
                    .setAlarmValue(request.getAlarmValue())
                    .build();
            if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
                alarms.add(alarm);
            } else if (request.getAction() == AlarmRequest.AlarmAction.DEACTIVATE) {
                alarms.remove(alarm);
            }
        } else if (missing > 0 || users.areChangedBy(write) || (!has(AlarmType.CORRUPT) && changesKeys(write))) {
            missing++;
        } else if (!has(AlarmType.CORRUPT)) {
            changeLeases(write);
        }
    }

    private void changeLeases(LoggedWrite write) {
        if (write.request() instanceof LeaseGrantRequest grant) {
            if (grant.getTTL() <= MAX_TTL_SECONDS && !has(AlarmType.NOSPACE)) {
                leases.add(grant.getID());
            }
        } else if (write.request() instanceof LeaseRevokeRequest revoke && !leasesWithKeys.contains(revoke.getID())) {
            leases.remove(revoke.getID());
        }
    }

    private boolean has(AlarmType type) {
        return alarms.stream().anyMatch(alarm -> alarm.getAlarm() == type);
    }

    private boolean changesKeys(LoggedWrite write) {
        if (write.request() instanceof LeaseRevokeRequest revoke) {
            return leases.contains(revoke.getID())
                    && leasesWithKeys.contains(revoke.getID())
                    && mayUseLease(write, revoke.getID());
        }
        TxnRequest transaction = write.asTransaction();
        List<RequestOp> chosen = chosenBranch(transaction).toList();
        return chosen.stream().anyMatch(this::changes)
                && chosen.stream().noneMatch(this::fails)
                && !(has(AlarmType.NOSPACE) && bothBranches(transaction).anyMatch(RequestOp::hasRequestPut))
                && isPermitted(write, transaction);
    }

    private static Stream<RequestOp> bothBranches(TxnRequest transaction) {
        return Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream());
    }

    /** etcd evaluates all comparisons, also of nested transactions, before the first operation. */
    private Stream<RequestOp> chosenBranch(TxnRequest transaction) {
        boolean succeeds = transaction.getCompareList().stream().allMatch(this::holds);
        return (succeeds ? transaction.getSuccessList() : transaction.getFailureList())
                .stream().flatMap(each -> each.hasRequestTxn() ? chosenBranch(each.getRequestTxn()) : Stream.of(each));
    }

    private boolean changes(RequestOp operation) {
        DeleteRangeRequest deletion = operation.getRequestDeleteRange();
        return operation.hasRequestPut()
                || !keysIn(deletion.getKey(), deletion.getRangeEnd()).isEmpty();
    }

    private boolean fails(RequestOp operation) {
        PutRequest put = operation.getRequestPut();
        long read = operation.getRequestRange().getRevision();
        return (put.getLease() != 0 && !leases.contains(put.getLease()))
                || ((put.getIgnoreValue() || put.getIgnoreLease()) && !keys.containsKey(EtcdSchema.bytes(put.getKey())))
                || read > revision
                || (read > 0 && read < compactRevision);
    }

    /** Makes only the checks that all versions of etcd make, so that no accepted write counts as rejected. */
    private boolean isPermitted(LoggedWrite write, TxnRequest transaction) {
        if (write.request() instanceof PutRequest put
                && (!mayUseLease(write, put.getLease())
                        || (put.getPrevKv() && !users.mayRead(write, put.getKey(), ByteString.EMPTY)))) {
            return false;
        }
        return transaction.getCompareList().stream()
                        .allMatch(compare -> users.mayRead(write, compare.getKey(), compare.getRangeEnd()))
                && bothBranches(transaction).allMatch(operation -> isPermitted(write, operation));
    }

    private boolean isPermitted(LoggedWrite write, RequestOp operation) {
        if (operation.hasRequestPut()) {
            return users.mayWrite(write, operation.getRequestPut().getKey(), ByteString.EMPTY);
        } else if (operation.hasRequestDeleteRange()) {
            DeleteRangeRequest deletion = operation.getRequestDeleteRange();
            return users.mayWrite(write, deletion.getKey(), deletion.getRangeEnd())
                    && (!deletion.getPrevKv() || users.mayRead(write, deletion.getKey(), deletion.getRangeEnd()));
        }
        RangeRequest range = operation.getRequestRange();
        return !operation.hasRequestRange() || users.mayRead(write, range.getKey(), range.getRangeEnd());
    }

    private boolean mayUseLease(LoggedWrite write, long lease) {
        return lease == 0
                || keys.values().stream()
                        .filter(version -> version.getLease() == lease)
                        .allMatch(version -> users.mayWrite(write, version.getKey(), ByteString.EMPTY));
    }

    private Collection<KeyValue> keysIn(ByteString key, ByteString rangeEnd) {
        Bytes start = EtcdSchema.bytes(key);
        Bytes end = EtcdSchema.bytes(rangeEnd);
        if (end.isEmpty()) {
            return keys.subMap(start, true, start, true).values();
        } else if (end.equals(Bytes.wrap(new byte[1]))) {
            return keys.tailMap(start).values();
        }
        return start.compareTo(end) < 0 ? keys.subMap(start, end).values() : List.of();
    }

    private boolean holds(Compare compare) {
        Collection<KeyValue> found = keysIn(compare.getKey(), compare.getRangeEnd());
        return found.isEmpty()
                ? compare.getTarget() != Compare.CompareTarget.VALUE && holds(compare, KeyValue.getDefaultInstance())
                : found.stream().allMatch(version -> holds(compare, version));
    }

    private static boolean holds(Compare compare, KeyValue version) {
        int order = switch (compare.getTarget()) {
            case VERSION -> Long.compare(version.getVersion(), compare.getVersion());
            case CREATE -> Long.compare(version.getCreateRevision(), compare.getCreateRevision());
            case MOD -> Long.compare(version.getModRevision(), compare.getModRevision());
            case LEASE -> Long.compare(version.getLease(), compare.getLease());
            case VALUE -> EtcdSchema.bytes(version.getValue()).compareTo(EtcdSchema.bytes(compare.getValue()));
            case UNRECOGNIZED -> 0;
        };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNRECOGNIZED -> true;
        };
    }
}
