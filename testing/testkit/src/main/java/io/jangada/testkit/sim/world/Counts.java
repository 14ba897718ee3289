package io.jangada.testkit.sim.world;

import io.jangada.testkit.sim.Coverage;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.Harm;
import io.jangada.testkit.sim.HostEvent;
import java.util.EnumMap;
import java.util.Map;

/** The counters of a simulation, which {@code SimStats} shows to users. */
public final class Counts {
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

    public void fault(Fault fault) {
        faults.merge(fault, 1L, Long::sum);
    }

    public void deed(Deed deed) {
        deed(deed, 1);
    }

    public void deed(Deed deed, long times) {
        deeds.merge(deed, times, Long::sum);
    }

    public void harm(Harm harm, long times) {
        if (times > 0) {
            harms.merge(harm, times, Long::sum);
        }
    }

    public void host(HostEvent event, long times) {
        if (times > 0) {
            hostEvents.merge(event, times, Long::sum);
        }
    }

    public void message() {
        messages++;
    }

    public void restart() {
        restarts++;
    }

    public void undecidedHistory() {
        undecided++;
    }

    /** Records the time from healing until the cluster was at rest, in longest election timeouts. */
    public void rest(double timeouts) {
        slowestRest = Math.max(slowestRest, timeouts);
    }

    public void ended(long timeNanos, long executedEvents) {
        runs++;
        virtualNanos += timeNanos;
        events += executedEvents;
    }

    public void achieved(long terms, long entries, long writes, long answeredReads) {
        elections += terms;
        committed += entries;
        acknowledged += writes;
        reads += answeredReads;
    }

    /** Adds the figures of another run, without its coverage. */
    public void add(Counts other) {
        other.faults.forEach((fault, count) -> faults.merge(fault, count, Long::sum));
        other.deeds.forEach((deed, count) -> deeds.merge(deed, count, Long::sum));
        other.harms.forEach(this::harm);
        other.hostEvents.forEach(this::host);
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

    public long count(Fault fault) {
        return faults.getOrDefault(fault, 0L);
    }

    public long count(Deed deed) {
        return deeds.getOrDefault(deed, 0L);
    }

    public long count(Harm harm) {
        return harms.getOrDefault(harm, 0L);
    }

    public long count(HostEvent event) {
        return hostEvents.getOrDefault(event, 0L);
    }

    public Coverage coverage() {
        return coverage;
    }

    public long runs() {
        return runs;
    }

    public long elections() {
        return elections;
    }

    public long acknowledged() {
        return acknowledged;
    }

    public long reads() {
        return reads;
    }

    public long undecided() {
        return undecided;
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
