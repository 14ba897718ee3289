package io.jangada.bench.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.bench.measure.Load;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.RangeResponse;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The numbered keys of the Kubernetes loads, with the revision and the value that a server must return for each.
 * Different threads may use different keys.
 */
final class KubernetesKeys {
    private static final String PREFIX = "/registry/pods/default/pod-";
    private static final int DIGITS = 9;
    private static final byte[] TEMPLATE = (PREFIX + "0".repeat(DIGITS)).getBytes(StandardCharsets.US_ASCII);

    static final ByteString START = ByteString.copyFromUtf8("/registry/pods/");
    static final ByteString END = ByteString.copyFromUtf8("/registry/pods0");
    static final int KEY_BYTES = TEMPLATE.length;

    private static final byte[] NOISE = Load.randomBytes(4 << 20);

    /** A comparison of all bytes would take CPU time from the servers. */
    private static final int CHECKED_BYTES = 8;

    private final int valueBytes;
    private final long[] revisions;

    /** A seed is the position in {@link #NOISE} of the first half of a value. The second half is zeros. */
    private final int[] seeds;

    KubernetesKeys(int count, int valueBytes) {
        this.valueBytes = valueBytes;
        revisions = new long[count];
        seeds = new int[count];
    }

    /** Returns a key. The order of the keys is that of their numbers. */
    static ByteString key(int number) {
        byte[] key = TEMPLATE.clone();
        for (int rest = number, at = key.length - 1; rest > 0; rest /= 10, at--) {
            key[at] = (byte) ('0' + rest % 10);
        }
        return UnsafeByteOperations.unsafeWrap(key);
    }

    /** Returns the number of a key that a server has sent. */
    int number(ByteString key) {
        int number = 0;
        for (int at = PREFIX.length(); at < key.size(); at++) {
            number = 10 * number + key.byteAt(at) - '0';
        }
        Answers.require(number >= 0 && number < count() && key.equals(key(number)), "a key is unknown");
        return number;
    }

    int count() {
        return revisions.length;
    }

    int valueBytes() {
        return valueBytes;
    }

    long revision(int number) {
        return revisions[number];
    }

    long[] copyOfRevisions() {
        return revisions.clone();
    }

    /** Returns a new value for a key, and expects it in later answers. */
    ByteString nextValue(int number) {
        int seed = ThreadLocalRandom.current().nextInt(NOISE.length - valueBytes);
        seeds[number] = seed;
        byte[] value = Arrays.copyOfRange(NOISE, seed, seed + valueBytes);
        Arrays.fill(value, valueBytes / 2, valueBytes, (byte) 0);
        return UnsafeByteOperations.unsafeWrap(value);
    }

    void written(int number, long revision) {
        Answers.require(revision > revisions[number], "a write has not increased the revision of its key");
        revisions[number] = revision;
    }

    /** Checks the answer to a request for at most {@code limit} of the keys from {@code from} to before {@code to}. */
    void checkRange(RangeResponse answer, int from, int to, int limit) {
        Answers.requireEqual("the count", answer.getCount(), to - from);
        Answers.requireEqual("the number of returned keys", answer.getKvsCount(), Math.min(limit, to - from));
        Answers.require(answer.getMore() == (to - from > limit), "the flag 'more' does not match the count");
        for (int i = 0; i < answer.getKvsCount(); i++) {
            check(answer.getKvs(i), from + i);
        }
    }

    private void check(KeyValue pair, int number) {
        Answers.require(pair.getKey().equals(key(number)), "a key is missing, repeated or out of order");
        Answers.requireEqual("the mod revision", pair.getModRevision(), revisions[number]);
        Answers.requireEqual("the size of a value", pair.getValue().size(), valueBytes);
        for (int at = 0; at < Math.min(CHECKED_BYTES, valueBytes / 2); at++) {
            Answers.require(pair.getValue().byteAt(at) == NOISE[seeds[number] + at], "a value is not the last written");
        }
    }
}
