package io.jangada.core.quorum;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Majorities of a membership. A joint membership needs a majority of its old and one of its new voters (§6). */
public final class Quorum {

    private Quorum() {}

    /** Returns the largest value that a majority has reached or exceeded. */
    public static long reachedByMajority(Membership membership, ToLongFunction<NodeId> value) {
        long incoming = reachedByMajority(membership.voters(), value);
        return membership.isJoint() ? Math.min(incoming, reachedByMajority(membership.outgoing(), value)) : incoming;
    }

    private static long reachedByMajority(List<NodeId> voters, ToLongFunction<NodeId> value) {
        long[] values = new long[voters.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = value.applyAsLong(voters.get(i));
        }
        Arrays.sort(values);
        return values[values.length - majority(voters.size())];
    }

    /** Returns whether the test is true for a majority. */
    public static boolean isMajority(Membership membership, Predicate<NodeId> test) {
        return isMajority(membership.voters(), test)
                && (!membership.isJoint() || isMajority(membership.outgoing(), test));
    }

    private static boolean isMajority(List<NodeId> voters, Predicate<NodeId> test) {
        int count = 0;
        for (int i = 0; i < voters.size(); i++) {
            count += test.test(voters.get(i)) ? 1 : 0;
        }
        return count >= majority(voters.size());
    }

    /** Returns the value that a majority has reported, or null. */
    public static <T> @Nullable T agreed(Membership membership, Function<NodeId, @Nullable T> reported) {
        for (NodeId voter : membership.voters()) {
            T value = reported.apply(voter);
            if (value != null && isMajority(membership, other -> value.equals(reported.apply(other)))) {
                return value;
            }
        }
        return null;
    }

    private static int majority(int voters) {
        return voters / 2 + 1;
    }
}
