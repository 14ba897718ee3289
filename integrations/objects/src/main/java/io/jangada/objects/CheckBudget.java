package io.jangada.objects;

import io.jangada.objects.json.UnstorableException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides for which calls the whole state is checked: all until their sizes have used a budget, and the first of each
 * class. The members must decide alike, so the numbers are a part of the format.
 */
final class CheckBudget {
    /** A larger state is not checked, because the pause would be noticeable. */
    static final int MAX_STATE_BYTES = 4 << 20;

    private static final long TOTAL_BYTES = 16 << 20;
    private static final int MIN_COST_BYTES = 1 << 10;

    private final Set<String> passed = new TreeSet<>();
    private long usedBytes;

    /** Returns a copy of the state if this call is checked, and otherwise null. */
    <T> @Nullable T before(String call, Supplier<byte[]> state, Function<byte[], T> copier) {
        if (!passed.add(call) && usedBytes >= TOTAL_BYTES) {
            return null;
        }
        try {
            byte[] bytes = state.get();
            usedBytes += Math.max(MIN_COST_BYTES, bytes.length);
            return copier.apply(bytes);
        } catch (UnstorableException e) {
            // The state is too large, or an earlier command has spoiled it. The next snapshot reports the latter.
            usedBytes = TOTAL_BYTES;
            return null;
        }
    }

    /** Also checks the next call of this class. */
    void refused(String call) {
        passed.remove(call);
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeLong(usedBytes);
        ObjectSnapshot.writeLines(out, passed);
    }

    static CheckBudget readFrom(DataInputStream in) throws IOException {
        CheckBudget budget = new CheckBudget();
        budget.usedBytes = in.readLong();
        ObjectSnapshot.readText(in).lines().forEach(budget.passed::add);
        return budget;
    }
}
