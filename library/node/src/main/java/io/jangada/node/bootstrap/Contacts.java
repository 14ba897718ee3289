package io.jangada.node.bootstrap;

import io.jangada.api.internal.Addresses;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The recent questions and answers of other processes. Not thread-safe.
 *
 * <p>A stale DNS record can lead to a stranger with the expected name, in another environment. But the name of this
 * instance leads that stranger elsewhere. So a process counts only if each side has reached the other by its address.
 */
public final class Contacts {
    private static final long MEMORY_NANOS = 4_000_000_000L;
    private static final long PAUSE_NANOS = 500_000_000;
    private static final int MAX_ADDRESSES = 128;

    private record Heard(InstanceReport report, long atNanos) {}

    private final Map<String, Heard> questions = new TreeMap<>(Addresses.ORDER);
    private final Map<String, Heard> answers = new TreeMap<>(Addresses.ORDER);
    private final Map<String, Long> probedAtNanos = new TreeMap<>(Addresses.ORDER);

    public void record(InstanceReport other, boolean isAnswer, long nowNanos) {
        questions.values().removeIf(heard -> nowNanos - heard.atNanos > MEMORY_NANOS);
        answers.values().removeIf(heard -> nowNanos - heard.atNanos > MEMORY_NANOS);
        Map<String, Heard> all = isAnswer ? answers : questions;
        if (all.size() < MAX_ADDRESSES) {
            all.put(other.address(), new Heard(other, nowNanos));
        }
    }

    public boolean isMutual(InstanceReport other) {
        return Stream.of(questions, answers)
                .map(all -> all.get(other.address()))
                .allMatch(
                        heard -> heard != null && heard.report.hasFolderOf(other) && heard.report.run() == other.run());
    }

    /** Returns whether a recovered group has the address of this instance, and so cannot reach it. */
    public boolean hasLostItsName(InstanceReport own) {
        Heard heard = answers.get(own.address());
        return heard != null && SplitBrain.yields(own, heard.report);
    }

    /** Returns whether an address may get a question outside a round. The pause ends an exchange of such questions. */
    public boolean mayProbe(String address, long nowNanos) {
        probedAtNanos.values().removeIf(atNanos -> nowNanos - atNanos > PAUSE_NANOS);
        return probedAtNanos.size() < MAX_ADDRESSES && probedAtNanos.putIfAbsent(address, nowNanos) == null;
    }
}
