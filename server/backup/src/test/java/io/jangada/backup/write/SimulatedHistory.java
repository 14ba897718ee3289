package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.StateMarkRequest;
import io.jangada.testkit.sim.SimRandom;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The changes that simulated clusters have applied, with their true times. Copies of a cluster make it a tree. */
final class SimulatedHistory {
    final Step root = new Step(null, 0, 1, 0, new TreeMap<>());
    final Map<Map<String, Integer>, Step> steps = new LinkedHashMap<>(Map.of(root.state, root));
    private int requests;

    /** A change, and the state after it. Each change writes a unique number to a key, or to the name of a role. */
    static final class Step {
        final @Nullable Step parent;
        final long index;
        final long revision;
        final long millis;
        final Map<String, Integer> state;

        Step(@Nullable Step parent, long index, long revision, long millis, Map<String, Integer> state) {
            this.parent = parent;
            this.index = index;
            this.revision = revision;
            this.millis = millis;
            this.state = state;
        }

        /** Returns the last step of this history up to an index. */
        Step at(long last) {
            Step step = this;
            while (step.index > last) {
                step = requireNonNull(step.parent);
            }
            return step;
        }

        boolean includes(Step other) {
            return at(other.index).equals(other);
        }

        @Override
        public String toString() {
            return "revision " + revision + " at index " + index + " of " + Instant.ofEpochMilli(millis);
        }
    }

    KvRequest nextRequest(SimRandom chance, long revision) {
        String number = Integer.toString(++requests);
        return switch (chance.below(20)) {
            case 0 -> new AuthRequest.AddRole(number);
            case 1 -> new CompactRequest(Math.max(1, revision - chance.below(20)), false);
            case 2, 3 -> new StateMarkRequest(Bytes.EMPTY, 1);
            default -> ArchiveRig.putOf("key" + chance.below(5), number, 0);
        };
    }

    Step applied(Step before, KvRequest request, long index, long revision, long millis) {
        Map<String, Integer> state = new TreeMap<>(before.state);
        if (request instanceof PutRequest put) {
            state.put(put.key().toString(), Integer.valueOf(put.value().toString()));
        } else if (request instanceof AuthRequest.AddRole role) {
            state.put(role.name(), Integer.valueOf(role.name()));
        }
        return steps.computeIfAbsent(state, _ -> new Step(before, index, revision, millis, state));
    }

    /** Returns the step with the state of this store. */
    Step of(KeyValueStore store) {
        Map<String, Integer> state = new TreeMap<>();
        store.range(RangeRequest.of(Bytes.of("a"), Bytes.of("z")))
                .kvs()
                .forEach(kv -> state.put(
                        kv.key().toString(), Integer.valueOf(kv.value().toString())));
        store.auth().roles().keySet().forEach(role -> state.put(role, Integer.valueOf(role)));
        Step step = steps.get(state);
        if (step == null) {
            throw new AssertionError("a state that no cluster had: " + state);
        }
        return step;
    }
}
