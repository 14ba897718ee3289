package io.jangada.node.request;

import static java.util.Objects.requireNonNull;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Checks arguments on the thread of the caller, so that invalid ones never reach the protocol. */
public final class RequestArguments {

    /** The longest timeout: over 70 years, but small enough to be added to a time without an overflow. */
    private static final long MAX_TIMEOUT_NANOS = Long.MAX_VALUE / 4;

    private RequestArguments() {}

    public static long nanos(Duration timeout) {
        return Math.min(TimeUnit.NANOSECONDS.convert(timeout), MAX_TIMEOUT_NANOS);
    }

    public static Duration requirePositive(String name, Duration value) {
        requireNonNull(value, name);
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be positive");
        }
        return value;
    }

    /** Checks that no step lacks a value. The leader decides whether the steps fit the current membership. */
    public static void requireComplete(MembershipChange change) {
        requireNonNull(change, "change");
        for (MembershipStep step : change.steps()) {
            requireNode("node", step.node(), step);
            if (step instanceof MembershipStep.AddVoter add) {
                requireInfo(add.info(), step);
            } else if (step instanceof MembershipStep.AddLearner add) {
                requireInfo(add.info(), step);
            } else if (step instanceof MembershipStep.Describe describe) {
                requireInfo(describe.info(), step);
            } else if (step instanceof MembershipStep.Replace replace) {
                requireInfo(replace.info(), step);
                requireNode("leaving", replace.leaving(), step);
            }
        }
    }

    private static void requireInfo(MemberInfo info, MembershipStep step) {
        requireNonNull(info, () -> "info of " + step);
    }

    private static void requireNode(String name, NodeId node, MembershipStep step) {
        requireNonNull(node, () -> name + " of " + step);
        if (node.isNone()) {
            throw new IllegalArgumentException(
                    name + " of " + step + " is NodeId.NONE; use the id of a node, for example NodeId.of(4)");
        }
    }
}
