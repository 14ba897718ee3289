package io.jangada.testkit.sim;

import java.util.EnumMap;
import java.util.Map;

/** Counts the events of one or more simulations, to prove that the faults and operations were tested. */
public final class SimStats {
    private final Map<Fault, Long> faults = new EnumMap<>(Fault.class);
    private final Map<Deed, Long> deeds = new EnumMap<>(Deed.class);
    private final Map<Harm, Long> harms = new EnumMap<>(Harm.class);
    private final Map<HostEvent, Long> hostEvents = new EnumMap<>(HostEvent.class);
    private final Coverage coverage = new Coverage();
    private long runs;
    private long virtualNanos;
    private long events;
    private long messages;
    private long elections;
    private long committed;
    private long acknowledged;
    private long reads;
    private long restarts;
    private long undecided;
    private double slowestRest;

    void fault(Fault fault) {
        faults.merge(fault, 1L, Long::sum);
    }

    void deed(Deed deed) {
        deed(deed, 1);
    }

    void deed(Deed deed, long times) {
        deeds.merge(deed, times, Long::sum);
    }

    void harm(Harm harm, long times) {
        if (times > 0) {
            harms.merge(harm, times, Long::sum);
        }
    }

    void host(HostEvent event, long times) {
        if (times > 0) {
            hostEvents.merge(event, times, Long::sum);
        }
    }

    void message() {
        messages++;
    }

    void restart() {
        restarts++;
    }

    void undecidedHistory() {
        undecided++;
    }

    /** Records the time from healing until the cluster was at rest, in longest election timeouts. */
    void rest(double timeouts) {
        slowestRest = Math.max(slowestRest, timeouts);
    }

    void ended(long timeNanos, long executedEvents) {
        runs++;
        virtualNanos += timeNanos;
        events += executedEvents;
    }

    void achieved(long terms, long entries, long writes, long answeredReads) {
        elections += terms;
        committed += entries;
        acknowledged += writes;
        reads += answeredReads;
    }

    /** Adds the figures of another run. */
    public void add(SimStats other) {
        other.faults.forEach((fault, count) -> faults.merge(fault, count, Long::sum));
        other.deeds.forEach((deed, count) -> deeds.merge(deed, count, Long::sum));
        other.harms.forEach(this::harm);
        other.hostEvents.forEach(this::host);
        coverage.add(other.coverage);
        runs += other.runs;
        virtualNanos += other.virtualNanos;
        events += other.events;
        messages += other.messages;
        elections += other.elections;
        committed += other.committed;
        acknowledged += other.acknowledged;
        reads += other.reads;
        restarts += other.restarts;
        undecided += other.undecided;
        slowestRest = Math.max(slowestRest, other.slowestRest);
    }

    /** Returns how often this fault has occurred. */
    public long count(Fault fault) {
        return faults.getOrDefault(fault, 0L);
    }

    /** Returns how often this event has occurred. */
    public long count(Deed deed) {
        return deeds.getOrDefault(deed, 0L);
    }

    /** Returns how often this damage or effect has occurred. */
    public long count(Harm harm) {
        return harms.getOrDefault(harm, 0L);
    }

    /** Returns how often this event has occurred on hosts. */
    public long count(HostEvent event) {
        return hostEvents.getOrDefault(event, 0L);
    }

    /** Returns the methods and options that the simulations have exercised. */
    public Coverage coverage() {
        return coverage;
    }

    public long runs() {
        return runs;
    }

    public long elections() {
        return elections;
    }

    public long committed() {
        return committed;
    }

    public long acknowledged() {
        return acknowledged;
    }

    public long reads() {
        return reads;
    }

    /** Returns the number of histories that could not be checked within the budget. */
    public long undecided() {
        return undecided;
    }

    /** Returns the longest time from healing until a cluster was at rest, in longest election timeouts. */
    public double slowestRest() {
        return slowestRest;
    }

    @Override
    public String toString() {
        return String.format(
                "%,d seeds, %.1f simulated hours, %,d events, %,d messages, %,d elections, %,d commits, "
                        + "%,d acknowledged writes, %,d linearizable reads, %,d restarts, %,d undecided histories, "
                        + "at rest at most %.1f election timeouts after healing%nfaults: %s%nachieved: %s%s%s",
                runs,
                virtualNanos / 3.6e12,
                events,
                messages,
                elections,
                committed,
                acknowledged,
                reads,
                restarts,
                undecided,
                slowestRest,
                faults,
                deeds,
                harms.isEmpty() ? "" : String.format("%nharm to disks: %s", harms),
                hostEvents.isEmpty() ? "" : String.format("%nhosts: %s", hostEvents));
    }
}
