package io.jangada.coordination.state;

import static java.util.Objects.requireNonNull;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.Timers;
import io.jangada.coordination.state.GroupAnswer.Row;
import io.jangada.coordination.state.GroupAnswer.Status;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionStateMachine;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine. Each running instance is an owner with one time to live, and its claims and owned entries end with
 * it. The leader's timers count that time.
 */
public final class CoordinationState implements StateMachine<GroupAnswer> {
    /** The limits are part of the state, so they must never change. */
    private static final SessionLimits SESSIONS = new SessionLimits(600_000, 100_000, 16_384, 64L << 20);

    /** A counter that records the end of the wait of a new or recovered group. Users' counters have other prefixes. */
    public static final String WAITED = "group/waited";

    /** A counter with the index of the latest recovery. */
    public static final String RECOVERED = "group/recovered";

    private static final int SNAPSHOT_FORMAT = 0x4A434F31;
    private static final long TOKENS_PER_MILLI = 1_000;

    /** The tokens that a lost group can have granted, if they were ahead of the time. */
    private static final long LOST_TOKENS = 1_000_000_000;

    private record Owner(String instance, Countdown life) {}

    private final transient Wakeups wakeups = new Wakeups();
    private final transient RecentChanges changes = new RecentChanges();
    private transient LongSupplier logTimeMillis = () -> 0;

    private transient BooleanSupplier isUpgraded = () -> false;

    /** The index of the entry that is being applied, or was applied last. */
    private transient long index;

    /** The longest lease that a restore has removed from this replica. Other replicas may not know it. */
    private transient long replacedLeaseMillis;

    private final Map<Long, Owner> owners = new TreeMap<>();
    private final Map<String, Long> counters = new TreeMap<>();
    private ClaimTable claims = newClaims();
    private MapTable maps = newMaps();
    private long lastToken;

    /** The time until the first grant after a restore; null if it is over. */
    private @Nullable Countdown afterRestore;

    /** The latest time in the log, and the term of its leader. */
    private long clockMillis;

    private long clockTerm;
    private long nextStepMillis = Timers.NEVER;

    /** Returns this state inside sessions, as a node runs it. Call it once. */
    public SessionStateMachine<GroupAnswer> inSessions() {
        SessionStateMachine<GroupAnswer> machine = new SessionStateMachine<>(this, GroupAnswer.CODEC, SESSIONS);
        logTimeMillis = machine::logTimeMillis;
        isUpgraded = machine::keepsOrder;
        return machine;
    }

    public boolean hasGranted() {
        return lastToken != 0;
    }

    public long longestTimeToLiveMillis() {
        return owners.values().stream()
                .mapToLong(owner -> owner.life.totalMillis)
                .max()
                .orElse(0);
    }

    /** Returns the whole length of the current wait after a restore or recovery; 0 if there is none. */
    public long restoreWaitMillis() {
        return afterRestore == null ? 0 : afterRestore.totalMillis;
    }

    /** Returns the rest of that wait, at least 1; 0 if there is none. */
    public long restoreWaitRestMillis() {
        return afterRestore == null ? 0 : Math.max(1, afterRestore.restMillis());
    }

    public long replacedLeaseMillis() {
        return replacedLeaseMillis;
    }

    public Wakeups wakeups() {
        return wakeups;
    }

    private ClaimTable newClaims() {
        return new ClaimTable(this::nextToken, owner -> wakeups.wake(owner));
    }

    private MapTable newMaps() {
        return new MapTable(entry -> {
            changes.add(index, entry);
            wakeups.wake(entry.map());
        });
    }

    /**
     * A restore takes the whole state back, so a counter alone would repeat tokens. The log time of the sessions comes
     * from the clocks of the members, and continues after a restore.
     */
    private long nextToken() {
        lastToken = Math.max(lastToken + 1, timeAsToken());
        return lastToken;
    }

    private long timeAsToken() {
        return logTimeMillis.getAsLong() * TOKENS_PER_MILLI;
    }

    @Override
    public GroupAnswer apply(long entryIndex, long term, byte[] command) {
        index = entryIndex;
        if (isUpgraded.getAsBoolean()) {
            counters.putIfAbsent(EpochCounters.UPGRADED, 1L);
        }
        if (term != clockTerm && !owners.isEmpty()) {
            nextStepMillis = 0; // The clock of the new leader may lag far behind.
        }
        try {
            return execute(GroupRequest.decode(command));
        } catch (IOException e) {
            return unreadable(e);
        }
    }

    /** Returns the answer to bytes that are no request. */
    public static GroupAnswer unreadable(IOException why) {
        return GroupAnswer.rejected("A member cannot read the request: "
                + Objects.requireNonNullElse(why.getMessage(), "it is too short")
                + ". Upgrade the members before the remote clients");
    }

    private GroupAnswer execute(GroupRequest request) {
        if (request instanceof GroupRequest.Acquire acquire) {
            return owners.containsKey(acquire.owner()) ? claims.acquire(acquire) : GroupAnswer.of(Status.GONE);
        } else if (request instanceof GroupRequest.Release release) {
            claims.release(release.owner(), release.claim());
            return GroupAnswer.of(owners.containsKey(release.owner()) ? Status.DONE : Status.GONE);
        } else if (request instanceof GroupRequest.Renew renew) {
            return renew(renew.owner());
        } else if (request instanceof GroupRequest.Open open) {
            return open(open);
        } else if (request instanceof GroupRequest.Close close) {
            end(close.owner());
            return GroupAnswer.of(Status.DONE);
        } else if (request instanceof GroupRequest.Put put) {
            return put.owner() == 0 || owners.containsKey(put.owner()) ? maps.put(put) : GroupAnswer.of(Status.GONE);
        } else if (request instanceof GroupRequest.Add add) {
            return add(add.counter(), add.delta());
        } else if (request instanceof GroupRequest.Swap swap) {
            return count(swap.counter()) == swap.expected()
                    ? set(swap.counter(), swap.value())
                    : GroupAnswer.of(Status.REFUSED);
        }
        return GroupAnswer.rejected("The request is a query. Send it as a read");
    }

    private GroupAnswer open(GroupRequest.Open open) {
        long millis = open.timeToLiveMillis();
        if (millis < StateLimits.LEAST_TIME_TO_LIVE_MILLIS || millis > StateLimits.MOST_TIME_TO_LIVE_MILLIS) {
            return GroupAnswer.rejected("The time to live is " + millis + " ms. Use one second to one hour");
        } else if (open.owner() == 0 || owners.containsKey(open.owner())) {
            return GroupAnswer.rejected(
                    "The id " + open.owner() + " is reserved or in use. Try again with another one");
        } else if (owners.size() >= StateLimits.OWNERS) {
            return GroupAnswer.rejected("The group has " + owners.size()
                    + " instances, which is the limit. Share one Coordination in each program");
        }
        if (afterRestore != null && afterRestore.totalMillis < millis) {
            afterRestore = new Countdown(millis); // The backup can be older than this time to live.
        }
        owners.put(open.owner(), new Owner(open.instance(), new Countdown(millis)));
        nextStepMillis = 0;
        return GroupAnswer.of(Status.DONE);
    }

    private GroupAnswer renew(long id) {
        Owner owner = owners.get(id);
        if (owner == null) {
            return GroupAnswer.of(Status.GONE);
        }
        owner.life.restart();
        nextStepMillis = 0; // Also ends the wait for a clock that was set back.
        return GroupAnswer.of(Status.DONE);
    }

    private void end(long owner) {
        owners.remove(owner);
        claims.releaseAll(owner);
        maps.removeOwned(owner);
    }

    public long count(String counter) {
        return counters.getOrDefault(counter, 0L);
    }

    private GroupAnswer add(String counter, long delta) {
        if (counter.equals(EpochCounters.END) && EpochCounters.end(counters) && afterRestore != null) {
            afterRestore = null;
            claims.resume();
        }
        try {
            GroupAnswer sum = set(counter, Math.addExact(count(counter), delta));
            return sum.status() == Status.DONE ? EpochCounters.describe(sum, counter, counters) : sum;
        } catch (ArithmeticException e) {
            return GroupAnswer.rejected("Cannot add " + delta + " to the counter " + counter + ": it has the value "
                    + count(counter) + ", and the sum exceeds a long. Use another counter");
        }
    }

    private GroupAnswer set(String counter, long value) {
        if (value == 0) {
            counters.remove(counter);
        } else if (counters.size() < StateLimits.COUNTERS || counters.containsKey(counter)) {
            counters.put(counter, value);
        } else {
            return GroupAnswer.rejected("Cannot create " + counter + ": the group has " + counters.size()
                    + " counters and schedules, which is the limit. Set unused counters to 0");
        }
        return GroupAnswer.of(Status.DONE, value);
    }

    /** Answers a query. Call it on the thread that applies commands. */
    public GroupAnswer query(GroupRequest request) {
        if (request instanceof GroupRequest.AwaitGrants grants) {
            return claims.grantsAfter(grants.owner(), grants.afterToken());
        } else if (request instanceof GroupRequest.AwaitChanges await) {
            List<Row> rows = await.afterIndex() > index ? null : changes.after(await.map(), await.afterIndex());
            return rows == null
                    ? new GroupAnswer(Status.WHOLE, index, null, maps.rows(await.map()))
                    : new GroupAnswer(rows.isEmpty() ? Status.WAITING : Status.DONE, index, null, rows);
        } else if (request instanceof GroupRequest.GetCount get) {
            return GroupAnswer.of(Status.DONE, count(get.counter()));
        } else if (request instanceof GroupRequest.GetValue get) {
            return GroupAnswer.of(Status.DONE, maps.value(get.map(), get.key()));
        } else if (request instanceof GroupRequest.GetMap get) {
            return new GroupAnswer(Status.WHOLE, index, null, maps.rows(get.map()));
        } else if (request instanceof GroupRequest.GetClaims get) {
            return claims.list(
                    get.prefix(),
                    Math.min(get.rows(), StateLimits.ROWS),
                    id -> requireNonNull(owners.get(id)).instance);
        }
        return GroupAnswer.rejected("The request is a command. Send it in a session");
    }

    /** A nearly full disk must not take locks from their holders. */
    @Override
    public boolean freesSpace(byte[] command) {
        try {
            GroupRequest request = GroupRequest.decode(command);
            return request instanceof GroupRequest.Renew
                    || request instanceof GroupRequest.Release
                    || request instanceof GroupRequest.Close;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public long nextTimerMillis() {
        return Math.min(nextStepMillis, maps.nextEndMillis());
    }

    @Override
    public void timeReached(long entryIndex, long term, long epochMillis) {
        index = entryIndex;
        long step = term == clockTerm ? Math.max(0, epochMillis - clockMillis) : 0;
        clockMillis = epochMillis;
        clockTerm = term;
        EpochCounters.advance(counters, Math.min(step, longestTimeToLiveMillis() / Countdown.STEPS));
        long wait = Timers.NEVER;
        for (long id : List.copyOf(owners.keySet())) {
            Countdown life = requireNonNull(owners.get(id)).life;
            if (life.advance(step)) {
                end(id);
            } else {
                wait = Math.min(wait, life.nextStepMillis());
            }
        }
        // A backup without owners has no time to live, so the wait needs that of a new owner.
        if (afterRestore != null && !owners.isEmpty()) {
            if (afterRestore.advance(step)) {
                afterRestore = null;
                claims.resume();
            } else {
                wait = Math.min(wait, afterRestore.nextStepMillis());
            }
        }
        nextStepMillis = wait == Timers.NEVER ? Timers.NEVER : epochMillis + wait;
        maps.removeEnded(epochMillis);
    }

    @Override
    public void batchApplied(long lastIndex) {
        index = lastIndex;
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        byte[] start = WireText.bytes(this::writeAllButMaps);
        WireText.Content entries = maps.copy();
        return Optional.of(new StateSnapshot() {
            @Override
            public boolean isFrozen() {
                return true;
            }

            @Override
            public void writeTo(OutputStream stream) throws IOException {
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(stream));
                out.write(start);
                entries.writeTo(out);
                out.flush();
            }

            @Override
            public void close() {}
        });
    }

    @Override
    public Optional<StateSnapshot> stateForDigest() {
        return snapshot();
    }

    @Override
    public int digestFormat() {
        return SNAPSHOT_FORMAT;
    }

    private void writeAllButMaps(DataOutputStream out) throws IOException {
        out.writeInt(SNAPSHOT_FORMAT);
        for (long number : new long[] {index, lastToken, clockMillis, clockTerm, nextStepMillis}) {
            out.writeLong(number);
        }
        out.writeBoolean(afterRestore != null);
        if (afterRestore != null) {
            afterRestore.writeTo(out);
        }
        out.writeInt(owners.size());
        for (Map.Entry<Long, Owner> owner : owners.entrySet()) {
            out.writeLong(owner.getKey());
            out.writeUTF(owner.getValue().instance);
            owner.getValue().life.writeTo(out);
        }
        out.writeInt(counters.size());
        for (Map.Entry<String, Long> counter : counters.entrySet()) {
            out.writeUTF(counter.getKey());
            out.writeLong(counter.getValue());
        }
        claims.writeTo(out);
    }

    @Override
    public void restore(long snapshotIndex, long term, InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        if (in.readInt() != SNAPSHOT_FORMAT) {
            throw new IOException("Cannot restore the snapshot: it is not from jangada-coordination, or from a later"
                    + " version. Use the data folder or a backup of a Coordination of this version");
        }
        long waitMillis = afterRestore == null ? 0 : Math.max(replacedLeaseMillis, afterRestore.totalMillis);
        replacedLeaseMillis = Math.max(waitMillis, longestTimeToLiveMillis());
        long takenAtIndex = in.readLong();
        index = snapshotIndex;
        long replacedToken = lastToken;
        lastToken = in.readLong();
        clockMillis = in.readLong();
        clockTerm = in.readLong();
        nextStepMillis = in.readLong();
        afterRestore = in.readBoolean() ? Countdown.read(in) : null;
        owners.clear();
        for (int count = in.readInt(); count > 0; count--) {
            owners.put(in.readLong(), new Owner(in.readUTF(), Countdown.read(in)));
        }
        Map<String, Long> replaced = new TreeMap<>(counters);
        counters.clear();
        for (int count = in.readInt(); count > 0; count--) {
            counters.put(in.readUTF(), in.readLong());
        }
        claims = newClaims();
        claims.read(in);
        maps = newMaps();
        maps.read(in);
        // Only a backup or the start of an epoch is restored at another index than its own.
        if (takenAtIndex != snapshotIndex) {
            if (EpochCounters.restored(counters, replaced, snapshotIndex)) {
                lastToken = Math.max(lastToken, replacedToken); // An epoch can be ahead of the time.
            }
            endAllLeases();
        }
        changes.reset(index);
        wakeups.wakeAll();
    }

    @Override
    public void groupRecovered(long entryIndex, long term) {
        index = entryIndex;
        replacedLeaseMillis = afterRestore == null ? 0 : replacedLeaseMillis;
        counters.remove(WAITED);
        counters.put(RECOVERED, entryIndex);
        endAllLeases();
    }

    @Override
    public void epochStarted(long entryIndex, long term, long start) {
        groupRecovered(entryIndex, term);
        EpochCounters.started(counters, start);
        long used = Math.max(lastToken, timeAsToken());
        lastToken = used < start ? start : used + LOST_TOKENS;
    }

    /**
     * A state that has gone back has claims that were released since, and lacks holders that are still valid. So all
     * owners end, and no claim is granted until those holders have noticed.
     */
    private void endAllLeases() {
        claims.suspend();
        long longest = afterRestore == null ? StateLimits.LEAST_TIME_TO_LIVE_MILLIS : afterRestore.totalMillis;
        for (long id : List.copyOf(owners.keySet())) {
            longest = Math.max(longest, requireNonNull(owners.get(id)).life.totalMillis);
            end(id);
        }
        afterRestore = new Countdown(longest);
        nextStepMillis = 0;
    }
}
