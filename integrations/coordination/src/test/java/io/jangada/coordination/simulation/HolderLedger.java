package io.jangada.coordination.simulation;

import io.jangada.coordination.client.Claim;
import io.jangada.testkit.virtual.VirtualProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sees the holders of all instances at the same virtual time, and checks each new one against the others. */
final class HolderLedger {
    record Holder(int instance, VirtualProcess process, String resource, int permits, Claim claim) {}

    final List<String> violations = new ArrayList<>();
    private final List<Holder> holders = new ArrayList<>();
    private final Map<String, Long> lastTokens = new HashMap<>();

    /** The holders that a close has notified, and the time on their clocks until which they may still work. */
    private final Map<Holder, Long> stopping = new HashMap<>();

    int grants;
    int losses;
    int repeatedReleases;

    /** The instance that has won the election last. */
    int latestLeader = 1;

    void granted(Holder holder, int capacity) {
        grants++;
        latestLeader = holder.resource.equals("election") ? holder.instance : latestLeader;
        holder.claim.lost().thenRun(() -> losses++);
        holders.removeIf(other -> !other.process.isAlive()
                || (other.claim.lost().isDone() && other.process.nanoTime() >= stopping.getOrDefault(other, 0L)));
        int valid = holder.permits;
        int untold = holder.permits;
        for (Holder other : holders) {
            if (other.resource.equals(holder.resource)) {
                valid += other.claim.isValid() ? other.permits : 0;
                untold += other.process.isPaused() ? 0 : other.permits;
            }
        }
        if (valid > capacity) {
            violations.add("two valid holders: instance " + holder.instance + " gets " + holder.resource);
        } else if (untold > capacity) {
            violations.add("a holder was not told before instance " + holder.instance + " got " + holder.resource);
        }
        long token = holder.claim.token().join();
        Long last = lastTokens.put(holder.resource, token);
        if (capacity == 1 && last != null && token <= last) {
            violations.add("a token has not grown: " + holder.resource + " has " + token + " after " + last);
        }
        holders.add(holder);
    }

    void closes(VirtualProcess process, boolean early, long stopNanos) {
        for (Holder holder : holders) {
            if (holder.process.equals(process) && holder.claim.isValid()) {
                stopping.put(holder, process.nanoTime() + Math.min(stopNanos, holder.claim.restNanos()));
                if (early) {
                    violations.add("a holder has no grace period: " + holder.resource);
                }
            }
        }
    }

    void released(Holder holder) {
        holders.remove(holder);
    }
}
