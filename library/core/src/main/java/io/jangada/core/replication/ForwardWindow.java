package io.jangada.core.replication;

import io.jangada.core.model.NodeId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Accepts each request that other nodes forward to a leader at most once in its term, even if messages are repeated or
 * late.
 *
 * <p>The upper half of a request id is a random number of the sender's run, the lower half a counter. For each node:
 *
 * <ul>
 *   <li>The {@value #OPEN_RUNS} runs that were used last are open. The newest {@value #SIZE} ids of an open run are
 *       remembered, older ids are rejected.
 *   <li>All other known runs are closed: only their numbers are remembered, and all their requests are rejected.
 *   <li>After {@value #CLOSED_RUNS} closed runs, no new run is accepted in this term: it could be a closed one whose
 *       number is no longer known.
 * </ul>
 *
 * The sender of a rejected request gets no answer and treats the outcome as unknown.
 */
public final class ForwardWindow {
    private static final int SIZE = 1 << 16;
    private static final int OPEN_RUNS = 8;
    private static final int CLOSED_RUNS = 1 << 16;

    private final Map<NodeId, Runs> nodes = new HashMap<>();

    /** Returns whether this is the first message of the request, and remembers it. */
    boolean firstTime(NodeId from, long requestId) {
        Seen seen = runOf(from, requestId);
        return seen != null && seen.firstTime(requestId);
    }

    /** Returns the run of this request, or null if it is closed. */
    @Nullable
    Seen runOf(NodeId from, long requestId) {
        return nodes.computeIfAbsent(from, node -> new Runs()).of((int) (requestId >>> 32));
    }

    /** The runs of one node. */
    private static final class Runs {
        /** In order of use, so that late messages of old runs do not close the run in use. */
        private final Map<Integer, Seen> open = new LinkedHashMap<>(OPEN_RUNS, 0.75f, true);

        private final Set<Integer> closed = new HashSet<>();

        /** Returns the known requests of a run, or null if the run is closed. */
        @Nullable
        Seen of(int run) {
            Seen seen = open.get(run);
            if (seen == null && !closed.contains(run) && closed.size() < CLOSED_RUNS) {
                if (open.size() >= OPEN_RUNS) {
                    closeLeastUsed();
                }
                seen = new Seen();
                open.put(run, seen);
            }
            return seen;
        }

        private void closeLeastUsed() {
            Integer leastUsed = open.keySet().iterator().next();
            open.remove(leastUsed);
            closed.add(leastUsed);
        }
    }

    /** The ids of one run. */
    public static final class Seen {
        private final BitSet ids = new BitSet(SIZE);
        private long highest = -1;
        private long lastAppended = -1;

        /** Returns whether this is the first message of the request, and remembers it. */
        public boolean firstTime(long requestId) {
            return add(requestId & 0xffff_ffffL);
        }

        /** Returns whether the leader has appended this command or a later one. */
        public boolean hasReached(long requestId) {
            return lastAppended >= (requestId & 0xffff_ffffL);
        }

        public void appended(long requestId) {
            lastAppended = requestId & 0xffff_ffffL;
        }

        boolean add(long id) {
            if (id <= highest - SIZE) {
                return false;
            }
            if (id - highest >= SIZE) {
                ids.clear();
            } else {
                for (long passed = highest + 1; passed <= id; passed++) {
                    ids.clear((int) (passed % SIZE));
                }
            }
            int slot = (int) (id % SIZE);
            if (id <= highest && ids.get(slot)) {
                return false;
            }
            highest = Math.max(highest, id);
            ids.set(slot);
            return true;
        }
    }
}
