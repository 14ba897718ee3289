package io.jangada.server.etcdfile;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.kv.model.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The buckets and keys in the database of etcd. Its integers are big-endian. */
final class EtcdSchema {
    static final String KEYS = "key";
    static final String META = "meta";
    static final String LEASES = "lease";
    static final String ALARMS = "alarm";
    static final String AUTH = "auth";
    static final String USERS = "authUsers";
    static final String ROLES = "authRoles";

    /** A bucket that only Jangada writes. etcd and its tools keep it, and do not read it. */
    static final String JANGADA = "jangada";

    static final String LONGEST_LEASE = "longestLease";

    static final String APPLIED_INDEX = "consistent_index";
    static final String APPLIED_TERM = "term";
    static final String FINISHED_COMPACTION = "finishedCompactRev";
    static final String SCHEDULED_COMPACTION = "scheduledCompactRev";
    static final String AUTH_ENABLED = "authEnabled";
    static final String AUTH_REVISION = "authRevision";

    /** The fields of the protobuf message of a lease. */
    static final int LEASE_ID = 1;

    static final int LEASE_TTL = 2;

    /** The position of an event is its revision, an underscore, and its number within the revision. */
    static final int POSITION_BYTES = 17;
    /** The byte that follows the position of a deletion. */
    static final byte TOMBSTONE = 't';

    /** A larger index or revision is damage, and could overflow later. */
    static final long MAX_NUMBER = 1L << 62;

    private EtcdSchema() {}

    static byte[] position(long revision, long sub, boolean deletes) {
        ByteBuffer key = ByteBuffer.allocate(POSITION_BYTES + (deletes ? 1 : 0));
        key.putLong(revision).put((byte) '_').putLong(sub);
        return (deletes ? key.put(TOMBSTONE) : key).array();
    }

    static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    /** Returns the index or revision at the start of a value, which must have this length. */
    static long numberIn(BoltReader.Element element, int length) throws IOException {
        long number =
                element.length == length ? ByteBuffer.wrap(element.value()).getLong() : -1;
        if (number < 0 || number > MAX_NUMBER) {
            throw element.damaged("the value of '" + element.name() + "' is impossible");
        }
        return number;
    }

    static Bytes bytes(ByteString content) {
        return Bytes.wrap(content.toByteArray());
    }

    static ByteString byteString(Bytes content) {
        return UnsafeByteOperations.unsafeWrap(content.array());
    }
}
