package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.Salvage;
import io.jangada.core.step.WriteBatch;
import io.jangada.core.step.WriteBatch.SalvageFate;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/** The expected log of one group in a shared log, and random batches that continue it. */
final class ModelledGroup {
    /** The content of a log. */
    record Content(HardState hardState, long base, long baseTerm, List<Entry> entries) {
        static final Content EMPTY = new Content(HardState.INITIAL, 0, 0, List.of());

        long last() {
            return base + entries.size();
        }

        long termOf(long index) {
            return index == base ? baseTerm : entry(index).term();
        }

        Entry entry(long index) {
            return entries.get((int) (index - base - 1));
        }

        LogPosition end() {
            return new LogPosition(last(), termOf(last()));
        }

        Content after(WriteBatch batch) {
            LogBase to = batch.base();
            long first = to == null ? base : to.index();
            long keep = to != null && to.reset() ? first : batch.truncates() ? batch.truncateAfter() : last();
            List<Entry> remaining = new ArrayList<>();
            LongStream.rangeClosed(first + 1, keep).forEach(index -> remaining.add(entry(index)));
            remaining.addAll(batch.entries());
            HardState state = batch.hardState();
            return new Content(state == null ? hardState : state, first, to == null ? baseTerm : to.term(), remaining);
        }
    }

    final GroupId id;
    /** The content after the last sync, and after each batch since. */
    private final List<Content> versions = new ArrayList<>(List.of(Content.EMPTY));

    long incarnation;

    ModelledGroup(GroupId id) {
        this.id = id;
    }

    Content content() {
        return versions.get(versions.size() - 1);
    }

    void write(Storage log, WriteBatch batch) throws IOException {
        versions.add(content().after(batch));
        log.write(batch);
    }

    void synced() {
        versions.subList(0, versions.size() - 1).clear();
    }

    /** Returns a batch with new entries, and sometimes with a new term, a truncation, a compaction or a reset. */
    WriteBatch randomBatch(Random random) {
        Content now = content();
        long term = now.hardState().term();
        boolean newTerm = term == 0 || random.nextInt(5) == 0;
        term += newTerm ? 1 : 0;
        long first = now.base();
        long last = now.last();
        LogBase base = null;
        if (newTerm && random.nextInt(8) == 0) {
            first += 1 + random.nextInt(20);
            last = first;
            base = new LogBase(first, term, true);
        } else if (last > first && random.nextInt(6) == 0) {
            first = random.nextLong(first, last) + 1;
            base = new LogBase(first, now.termOf(first), false);
        }
        boolean truncates = newTerm && last > first && random.nextBoolean();
        long after = truncates ? random.nextLong(first, last) : last;
        List<Entry> entries = new ArrayList<>();
        for (int count = random.nextInt(4); count > 0; count--) {
            entries.add(randomEntry(random, after + entries.size() + 1, term));
        }
        HardState vote = newTerm ? new HardState(term, NodeId.of(1 + random.nextInt(3))) : null;
        return new WriteBatch(1, vote, base, truncates ? after : WriteBatch.KEEP_ALL, entries);
    }

    private static Entry randomEntry(Random random, long index, long term) {
        if (random.nextInt(10) == 0) {
            return Entry.membership(index, term, Membership.ofVoters(NodeId.of(1 + random.nextInt(9))));
        }
        byte[] payload = new byte[random.nextInt(random.nextInt(20) == 0 ? 6_000 : 200)];
        random.nextBytes(payload);
        return Entry.command(index, term, payload);
    }

    /** Requires an undamaged log that has all synced batches and a prefix of the others, and continues with it. */
    void requireAfterCrash(Storage log) throws IOException {
        LogState state = log.recovered();
        assertThat(state.promised().certain().index()).as("certain of %s", id).isZero();
        Content found = contentOf(log);
        boolean known = found.equals(versions.get(0));
        for (int i = 1; i < versions.size(); i++) {
            known |= isOnTheWay(found, versions.get(i - 1), versions.get(i));
        }
        assertThat(known).as("%s is one of %s", found, versions).isTrue();
        versions.clear();
        versions.add(found);
        if (!state.salvage().isEmpty() || !state.promised().isNothing()) {
            write(
                    log,
                    new WriteBatch(1, null, null, WriteBatch.KEEP_ALL, List.of(), Promised.NOTHING, SalvageFate.DROP));
            log.sync();
            synced();
        }
    }

    /** A summary can show later terms and bases than the entries that remain of an interrupted write. */
    private boolean isOnTheWay(Content found, Content before, Content after) {
        Content synced = versions.get(0);
        long kept = synced.last();
        for (Content version : versions) {
            while (kept > Math.max(version.base(), synced.base())
                    && (kept > version.last() || version.termOf(kept) != synced.termOf(kept))) {
                kept--;
            }
        }
        return found.hardState().equals(after.hardState())
                && found.base() == after.base()
                && found.last() >= Math.min(kept, Math.min(before.last(), after.last()))
                && found.last() <= after.last()
                && found.entries()
                        .equals(after.entries().subList(0, found.entries().size()));
    }

    /** Requires exactly the expected log. */
    void requireIntact(Storage log) throws IOException {
        assertThat(contentOf(log)).as("group %s", id).isEqualTo(content());
        assertThat(log.recovered().promised()).isEqualTo(Promised.NOTHING);
        assertThat(log.recovered().salvage()).isEmpty();
    }

    /** Requires that the log knows all that it has lost. Returns whether it has lost entries. */
    boolean requireAfterDamage(Storage log) throws IOException {
        LogState state = log.recovered();
        Content expected = content();
        if (state.lastIndex() == expected.last()) {
            requireIntact(log);
            return false;
        }
        Content found = contentOf(log);
        assertThat(found.hardState()).isEqualTo(expected.hardState());
        assertThat(found.base()).isEqualTo(expected.base());
        assertThat(found.entries())
                .isEqualTo(expected.entries().subList(0, found.entries().size()));
        assertThat(state.promised().certain()).as("certain of %s", id).isEqualTo(expected.end());
        for (Salvage part : state.salvage()) {
            assertThat(log.read(part.firstIndex(), Long.MAX_VALUE, Integer.MAX_VALUE))
                    .isEqualTo(between(part.firstIndex(), part.lastIndex()));
        }
        return true;
    }

    /** Fills the gaps as a node does with the entries of other members. */
    void repair(Storage log) throws IOException {
        long next = log.recovered().lastIndex() + 1;
        for (Salvage part : log.recovered().salvage()) {
            List<Entry> missing = between(next, part.firstIndex() - 1);
            log.write(new WriteBatch(1, null, null, WriteBatch.KEEP_ALL, missing, null, SalvageFate.ADOPT));
            next = part.lastIndex() + 1;
        }
        log.write(new WriteBatch(
                1, null, WriteBatch.KEEP_ALL, between(next, content().last())));
        log.sync();
    }

    private List<Entry> between(long first, long last) {
        return LongStream.rangeClosed(first, last).mapToObj(content()::entry).toList();
    }

    private Content contentOf(Storage log) throws IOException {
        LogState state = log.recovered();
        List<Entry> entries = log.read(state.firstIndex(), state.lastIndex(), Integer.MAX_VALUE);
        assertThat(log.incarnation()).isEqualTo(incarnation);
        assertThat(entries).hasSize((int) (state.lastIndex() - state.firstIndex() + 1));
        assertThat(state.memberships().stream().map(MembershipAt::index).toList())
                .isEqualTo(entries.stream()
                        .filter(entry -> entry.type() == EntryType.MEMBERSHIP)
                        .map(Entry::index)
                        .toList());
        return new Content(state.hardState(), state.firstIndex() - 1, state.prevTerm(), entries);
    }
}
