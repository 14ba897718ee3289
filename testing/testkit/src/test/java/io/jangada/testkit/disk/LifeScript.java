package io.jangada.testkit.disk;

import io.jangada.core.model.LogBase;
import io.jangada.core.step.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The disk operations of a node: it writes and syncs its log, takes and receives snapshots, compacts and resets the
 * log, and restarts.
 */
record LifeScript(List<Action> actions) {

    /** One call to the log or to the snapshots. */
    sealed interface Action {}

    /** Writes a batch with entries, a vote, a truncation or a base, or several of these. */
    record Write(WriteBatch batch) implements Action {}

    /** Syncs the log. */
    record Sync() implements Action {}

    /** Takes a snapshot of the node's own state. */
    record Take(long index, long term) implements Action {}

    /** Receives a snapshot of another node, in pieces of this size. */
    record Receive(long index, long term, int pieceBytes) implements Action {}

    /** Closes and reopens the log and the snapshots. */
    record Restart() implements Action {}

    /** Returns a script with this number of actions, the same for the same seed. */
    static LifeScript random(long seed, int length, int maxPayload) {
        Random random = new Random(seed * 31 + 7);
        List<Action> actions = new ArrayList<>();
        long snapshot = 0;
        LogImage image = LogImage.EMPTY;
        for (Script.Step step : Script.random(seed, length, maxPayload).steps()) {
            WriteBatch batch = step.batch();
            if (batch == null) {
                actions.add(new Sync());
                snapshot = betweenWrites(random, actions, image, snapshot);
                continue;
            }
            LogBase base = batch.base();
            if (base != null && base.index() > snapshot) {
                actions.add(
                        base.reset()
                                ? new Receive(base.index(), base.term(), 100 + random.nextInt(900))
                                : new Take(base.index(), base.term()));
                snapshot = base.index();
            }
            actions.add(new Write(batch));
            List<LogImage> states = image.after(batch);
            image = states.get(states.size() - 1);
        }
        return new LifeScript(List.copyOf(actions.subList(0, Math.min(length, actions.size()))));
    }

    /** Adds sometimes a restart, or a snapshot that is not needed yet. */
    private static long betweenWrites(Random random, List<Action> actions, LogImage image, long snapshot) {
        int chance = random.nextInt(16);
        if (chance == 0) {
            actions.add(new Restart());
        } else if (chance == 1 && image.lastIndex() > Math.max(snapshot, image.baseIndex())) {
            actions.add(new Take(image.lastIndex(), image.lastTerm()));
            return image.lastIndex();
        }
        return snapshot;
    }
}
