package io.jangada.testkit.conformance;

import static io.jangada.testkit.conformance.Expectations.requireEqual;

import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.TermStart;
import io.jangada.core.step.WriteBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A log store under test, and the content that it must have. */
final class ModelledLog {
    private final RestartableStore<Storage> store;
    private final List<Entry> entries = new ArrayList<>();
    private HardState hardState = HardState.INITIAL;
    private LogPosition base = new LogPosition(0, 0);
    private long sequence;

    ModelledLog(CheckScope scope, StoreFixture<? extends Storage> fixture) throws IOException {
        store = new RestartableStore<>(scope, fixture);
    }

    Storage store() {
        return store.get();
    }

    long baseIndex() {
        return base.index();
    }

    long lastIndex() {
        return base.index() + entries.size();
    }

    Entry entry(long index) {
        return entries.get((int) (index - base.index() - 1));
    }

    /** Returns consecutive commands of 100 bytes. Their payloads depend only on index and term. */
    static List<Entry> commands(long firstIndex, int count, long term) {
        return LongStream.range(firstIndex, firstIndex + count)
                .mapToObj(index -> Entry.command(index, term, CheckScope.bytes(index * 1_000 + term, 100)))
                .toList();
    }

    void vote(long term, NodeId candidate) throws IOException {
        write(new HardState(term, candidate), null, WriteBatch.KEEP_ALL, List.of());
    }

    /** Appends commands, and enters their term if it is new. */
    void append(int count, long term) throws IOException {
        HardState next = term > hardState.term() ? new HardState(term, NodeId.NONE) : null;
        write(next, null, WriteBatch.KEEP_ALL, commands(lastIndex() + 1, count, term));
    }

    void moveBase(long index, long term, boolean reset) throws IOException {
        write(null, new LogBase(index, term, reset), WriteBatch.KEEP_ALL, List.of());
    }

    void write(@Nullable HardState vote, @Nullable LogBase newBase, long truncateAfter, List<Entry> appended)
            throws IOException {
        WriteBatch batch = new WriteBatch(++sequence, vote, newBase, truncateAfter, appended);
        store().write(batch);
        if (vote != null) {
            hardState = vote;
        }
        if (newBase != null) {
            entries.removeIf(entry -> newBase.reset() || entry.index() <= newBase.index());
            base = new LogPosition(newBase.index(), newBase.term());
        }
        entries.removeIf(entry -> batch.truncates() && entry.index() > truncateAfter);
        entries.addAll(appended);
    }

    void requireRead(long from, long to, int maxBytes, List<Entry> expected) throws IOException {
        List<Entry> actual = store().read(from, to, maxBytes);
        if (!actual.equals(expected)) {
            String call = "read(" + from + ", " + to + ", " + maxBytes + ")";
            requireEqual(call, actual.toString(), expected.toString());
            throw new AssertionError(call + " returns payloads that differ from the written ones");
        }
    }

    void verifyEntries() throws IOException {
        requireRead(base.index() + 1, lastIndex() + 10, Integer.MAX_VALUE, entries);
        requireRead(lastIndex() + 1, lastIndex() + 10, Integer.MAX_VALUE, List.of());
        if (base.index() > 0) {
            requireRead(base.index(), lastIndex(), Integer.MAX_VALUE, List.of());
        }
    }

    /** Verifies the content before a sync, and after a sync and a restart. */
    void verifyAcrossRestart() throws Exception {
        verifyEntries();
        store().sync();
        requireEqual("recovered()", restart(), state());
        verifyEntries();
    }

    LogState restart() throws Exception {
        sequence = 0;
        return store.restart().recovered();
    }

    private LogState state() {
        List<TermStart> terms = new ArrayList<>();
        List<MembershipAt> memberships = new ArrayList<>();
        long term = 0;
        for (Entry entry : entries) {
            if (entry.term() != term) {
                term = entry.term();
                terms.add(new TermStart(entry.index(), term));
            }
            if (entry.type() == EntryType.MEMBERSHIP) {
                memberships.add(new MembershipAt(entry.index(), MembershipCodec.decode(entry.payload())));
            }
        }
        return new LogState(hardState, base.index() + 1, lastIndex(), base.term(), terms, memberships);
    }
}
