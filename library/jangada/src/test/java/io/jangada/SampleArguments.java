package io.jangada;

import io.jangada.api.ClusterId;
import io.jangada.api.ReadLevel;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionOptions;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Arguments that a caller can pass by mistake: null, extreme and unrelated values, and callbacks that fail. */
final class SampleArguments {
    private static final NodeId FOREIGN = NodeId.of(-1);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Map<Class<?>, List<Object>> byType = new HashMap<>();
    private final Random random;

    /**
     * Creates samples.
     *
     * @param silentAddress an address of the test. The group may try to connect to a member there
     */
    SampleArguments(long seed, String silentAddress) {
        random = new Random(seed);
        put(long.class, Long.MIN_VALUE, -1L, 0L, 1L, Long.MAX_VALUE);
        put(int.class, Integer.MIN_VALUE, -1, 0, 1, Integer.MAX_VALUE);
        put(boolean.class, true, false);
        put(byte[].class, new byte[0], new byte[] {1, 2, 3}, new byte[3 << 20]);
        put(String.class, "", "nonsense", "127.0.0.1:99999", "http://127.0.0.1:0", "\0:0", "x".repeat(10_000));
        put(Duration.class, Duration.ofSeconds(Long.MIN_VALUE), Duration.ZERO, Duration.ofNanos(1), SECOND);
        put(NodeId.class, NodeId.NONE, FOREIGN);
        put(ClusterId.class, new ClusterId(0));
        put(ReadLevel.class, ReadLevel.LINEARIZABLE, ReadLevel.LEASE, ReadLevel.LOCAL, ReadLevel.boundedStale(SECOND));
        put(Membership.class, Membership.NONE, Membership.ofVoters(FOREIGN));
        put(
                MembershipChange.class,
                MembershipChange.of(new MembershipStep.Remove(FOREIGN)),
                MembershipChange.of(new MembershipStep.Promote(FOREIGN)).forced(),
                MembershipChange.of(new MembershipStep.AddVoter(FOREIGN, MemberInfo.UNKNOWN)),
                MembershipChange.of(new MembershipStep.AddLearner(FOREIGN, MemberInfo.at("nonsense")))
                        .ifAt(Long.MAX_VALUE),
                MembershipChange.of(new MembershipStep.AddVoter(FOREIGN, MemberInfo.at(silentAddress))),
                MembershipChange.of(new MembershipStep.Replace(FOREIGN, MemberInfo.at(silentAddress), NodeId.of(98))));
        put(SessionOptions.class, SessionOptions.DEFAULT.withDeadline(SECOND).withAttemptTimeout(SECOND));
        put(SessionLimits.class, SessionLimits.DEFAULT);
    }

    private void put(Class<?> type, Object... samples) {
        byType.put(type, List.of(samples));
    }

    /** Adds an object as an argument for other calls. */
    void add(Class<?> type, Object sample) {
        put(type, sample);
    }

    /** Returns a random argument of a type; sometimes null, unless the type is primitive. */
    @Nullable
    Object of(Class<?> type) {
        List<Object> samples = byType.getOrDefault(type, Collections.emptyList());
        if (!type.isPrimitive() && random.nextInt(4) == 0) {
            return null;
        }
        if (samples.isEmpty()) {
            return type.isInterface() ? failing(type) : null;
        }
        Object sample = samples.get(random.nextInt(samples.size()));
        return sample instanceof byte[] bytes ? bytes.clone() : sample;
    }

    /** Returns a callback that throws an exception, returns null, or interrupts its thread. */
    private Object failing(Class<?> type) {
        int kind = random.nextInt(3);
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) {
                return switch (method.getName()) {
                    case "hashCode" -> 1;
                    case "equals" -> arguments != null && proxy == arguments[0];
                    default -> "a failing " + type.getSimpleName();
                };
            }
            if (kind == 0) {
                throw new IllegalStateException("a mistake of the caller");
            }
            if (kind == 1) {
                Thread.currentThread().interrupt();
            }
            return null;
        });
    }

    /** Overwrites the arrays among the arguments, as a caller does that uses them again. */
    static void reuse(@Nullable Object[] arguments) {
        for (Object argument : arguments) {
            if (argument instanceof byte[] bytes) {
                Arrays.fill(bytes, (byte) 7);
            }
        }
    }
}
