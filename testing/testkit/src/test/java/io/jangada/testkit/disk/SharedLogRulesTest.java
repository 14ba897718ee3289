package io.jangada.testkit.disk;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SharedLog;
import io.jangada.storage.SharedLogView;
import io.jangada.storage.StorageRefusedException;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Single rules of the shared log, which random runs rarely depend on. */
class SharedLogRulesTest {
    private static final LogIdentity OWNER = new LogIdentity(new ClusterId(1), NodeId.of(1));
    private static final GroupId ONE = new GroupId(1);
    private static final GroupId TWO = new GroupId(2);
    private static final int BLOCK = Disk.BLOCK_BYTES;

    private static final int RECORD_HEADER_BYTES = 144;

    /** The blocks at the start of a segment that have its header. */
    private static final int HEADERS = 2;

    private final Random random = new Random(1);
    private final SimDisk disk = new SimDisk("log");
    private final SharedLog log = open(disk);
    private final Map<GroupId, SharedLogView> views = new HashMap<>();
    private final Map<GroupId, Long> terms = new HashMap<>();

    SharedLogRulesTest() throws IOException {}

    private LogOptions options() {
        return LogOptions.DEFAULT
                .withSegmentBytes(128 << 10)
                .withSpareSegments(0)
                .deterministic(random.nextLong());
    }

    private SharedLog open(SimDisk on) throws IOException {
        return SharedLog.open(on, OWNER, options());
    }

    private SharedLogView view(GroupId group) throws IOException {
        if (!views.containsKey(group)) {
            views.put(group, log.open(group, new MemoryDisk()));
            terms.putIfAbsent(group, 0L);
        }
        return requireNonNull(views.get(group));
    }

    private SharedLogView reopen(GroupId group) throws IOException {
        requireNonNull(views.remove(group)).close();
        return view(group);
    }

    private static WriteBatch batch(long term, long keep, Entry... entries) {
        return new WriteBatch(term, new HardState(term, NodeId.NONE), keep, List.of(entries));
    }

    /** Raises the terms of a range of groups with one sync. */
    private void raise(int first, int last) throws IOException {
        for (int id = first; id <= last; id++) {
            view(new GroupId(id));
        }
        for (int id = first; id <= last; id++) {
            view(new GroupId(id)).write(batch(terms.merge(new GroupId(id), 1L, Long::sum), WriteBatch.KEEP_ALL));
        }
        view(new GroupId(first)).sync();
    }

    private List<String> segments() {
        return disk.list().stream()
                .filter(name -> name.endsWith(".log"))
                .sorted()
                .toList();
    }

    private String lastSegment() {
        return segments().get(segments().size() - 1);
    }

    private void fillSegment() throws IOException {
        for (String current = lastSegment(); lastSegment().equals(current); ) {
            raise(1, 1);
        }
    }

    /** Returns the number of blocks of a segment up to its last record. */
    private int usedBlocks(String segment) throws IOException {
        byte[] bytes = disk.contents(segment);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        return (end + BLOCK - 1) / BLOCK;
    }

    private SimDisk without(String segment, int fromBlock, int toBlock) throws IOException {
        SimDisk copy = disk.copy();
        byte[] bytes = copy.contents(segment);
        Arrays.fill(bytes, fromBlock * BLOCK, toBlock * BLOCK, (byte) 0);
        copy.replace(segment, bytes);
        return copy;
    }

    private Map<GroupId, Long> termsOn(SimDisk damaged) throws IOException {
        Map<GroupId, Long> found = new HashMap<>();
        SharedLog recovered = open(damaged);
        for (GroupId group : recovered.groups()) {
            found.put(
                    group,
                    recovered
                            .open(group, new MemoryDisk())
                            .recovered()
                            .hardState()
                            .term());
        }
        return found;
    }

    private void requireThatAnyBlockMayBeLost() throws IOException {
        String last = lastSegment();
        for (int block = usedBlocks(last) - 1; block >= Math.max(HEADERS, usedBlocks(last) - 4); block--) {
            assertThat(termsOn(without(last, block, block + 1)))
                    .as("block %d", block)
                    .isEqualTo(terms);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 70})
    void eachKindOfChangeSurvivesTheLossOfABlock(int groups) throws IOException {
        raise(1, groups);
        for (int round = 1; round <= 8; round++) {
            GroupId group = new GroupId(100 + round);
            view(group);
            requireThatAnyBlockMayBeLost();
            raise(1, 1);
            requireThatAnyBlockMayBeLost();
            view(group).close();
            log.remove(group);
            terms.remove(group);
            assertThat(log.groups()).doesNotContain(group);
            requireThatAnyBlockMayBeLost();
        }
        log.close();
        requireThatAnyBlockMayBeLost();
    }

    @Test
    void theRemovalOfAGroupThatNoRecentTableHasIsDurable() throws IOException {
        raise(1, 70);
        for (int id = 1; id <= 4; id++) {
            raise(70, 70);
            view(new GroupId(id)).close();
            log.remove(new GroupId(id));
            terms.remove(new GroupId(id));
            assertThat(termsOn(disk.copy())).isEqualTo(terms);
        }
    }

    @ParameterizedTest
    @CsvSource({"2, false", "2, true", "3, true"})
    void aLossStaysEvenIfItsRecordBecomesReadableAgain(int lost, boolean foundByRecovery) throws IOException {
        for (int index = 1; index <= 3; index++) {
            view(ONE)
                    .write(batch(
                            1,
                            WriteBatch.KEEP_ALL,
                            Entry.command(index, 1, ("entry " + index).getBytes(StandardCharsets.US_ASCII))));
            view(ONE).sync();
        }
        int at = new String(disk.contents(lastSegment()), StandardCharsets.ISO_8859_1).indexOf("entry " + lost);
        String segment = lastSegment();
        disk.decay().flipBit(segment, at, 0);
        assertThatThrownBy(() -> view(ONE).read(lost, lost, 1)).isInstanceOf(CorruptLogException.class);
        if (foundByRecovery) {
            disk.kill();
        }
        LogState damaged = (foundByRecovery ? open(disk).open(ONE, new MemoryDisk()) : reopen(ONE)).recovered();
        assertThat(damaged.lastIndex()).isEqualTo(lost - 1);
        disk.decay().flipBit(segment, at, 0);
        assertThat(open(disk.copy()).open(ONE, new MemoryDisk()).recovered()).isEqualTo(damaged);
    }

    /** Each of the three losses is a single record, whose header or body is damaged. */
    @ParameterizedTest
    @ValueSource(ints = {8, RECORD_HEADER_BYTES})
    void aRecordThatIsLostWithBothItsTablesIsReported(int damagedByte) throws IOException {
        raise(1, 70);
        fillSegment();
        raise(1, 1);
        int before = recordOffsets().size();
        raise(2, 70);
        for (int id = 68; id <= 70; id++) {
            raise(id, id);
        }
        List<Integer> records = recordOffsets();
        for (int record : List.of(before, before + 69, before + 71)) {
            disk.decay().flipBit(lastSegment(), records.get(record) + damagedByte, 0);
        }
        assertThatThrownBy(() -> open(disk.copy())).isInstanceOf(CorruptLogException.class);
    }

    private List<Integer> recordOffsets() throws IOException {
        String bytes = new String(disk.contents(lastSegment()), StandardCharsets.ISO_8859_1);
        return Pattern.compile("JREC")
                .matcher(bytes)
                .results()
                .map(MatchResult::start)
                .toList();
    }

    @Test
    void afterTheLossOfAnyRangeTheLogHasAllTermsOrIsRefused() throws IOException {
        raise(1, 70);
        fillSegment();
        raise(1, 1);
        raise(2, 2);
        raise(3, 70);
        raise(3, 3);
        raise(4, 4);
        String last = lastSegment();
        int refused = 0;
        for (int from = HEADERS; from < usedBlocks(last); from++) {
            for (int to = from + 1; to < usedBlocks(last); to++) {
                try {
                    assertThat(termsOn(without(last, from, to)))
                            .as("blocks %d to %d", from, to)
                            .isEqualTo(terms);
                } catch (CorruptLogException e) {
                    assertThat(to - from).as("blocks from %d", from).isGreaterThan(1);
                    refused++;
                }
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void theFirstTableOfASegmentIsComplete() throws IOException {
        raise(1, 2);
        fillSegment();
        String last = lastSegment();
        SimDisk damaged = without(last, HEADERS + 1, usedBlocks(last));
        segments().subList(0, segments().size() - 1).forEach(older -> damaged.replace(older, headersOf(older)));
        assertThat(termsOn(damaged)).containsEntry(TWO, 1L);
    }

    private byte[] headersOf(String segment) {
        try {
            return without(segment, HEADERS, usedBlocks(segment)).contents(segment);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aCloseProvesTheLastWriteDurable() throws IOException {
        view(ONE).write(batch(1, WriteBatch.KEEP_ALL, Entry.noOp(1, 1)));
        view(ONE).sync();
        int record = usedBlocks(segments().get(0)) - 2;
        log.close();
        SharedLogView damaged =
                open(without(segments().get(0), record, record + 2)).open(ONE, new MemoryDisk());
        assertThat(damaged.recovered().promised().certain().index()).isOne();
    }

    @Test
    void aCheckpointIsWrittenOnlyIfItProvesOrCommitsSomething() throws IOException {
        SharedLogView view = view(ONE);
        view.write(batch(1, WriteBatch.KEEP_ALL, Entry.noOp(1, 1)));
        view.sync();
        for (long commitIndex = 0; commitIndex <= 1; commitIndex++) {
            assertThat(view.writeCheckpoint(commitIndex)).isTrue();
            view.sync();
            assertThat(view.writeCheckpoint(commitIndex)).isFalse();
        }
        assertThat(open(disk.copy()).open(ONE, new MemoryDisk()).recoveredCommitIndex())
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClosedOrFailedViewRejectsEachCall(boolean fails) throws IOException {
        SharedLogView view = view(ONE);
        if (fails) {
            assertThatThrownBy(() -> view.write(batch(1, WriteBatch.KEEP_ALL, Entry.noOp(5, 1))));
        } else {
            view.close();
        }
        assertThatThrownBy(() -> view.write(batch(1, WriteBatch.KEEP_ALL))).isInstanceOf(IOException.class);
        assertThatThrownBy(view::sync).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> view.writeCheckpoint(0)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> view.read(1, 1, 1)).isInstanceOf(IOException.class);
        raise(2, 2);
    }

    @Test
    void aGroupThatStartsAgainGetsOnlyDurableEntriesAndTheirMemberships() throws IOException {
        Membership members = Membership.ofVoters(NodeId.of(1));
        view(ONE)
                .write(batch(1, WriteBatch.KEEP_ALL, Entry.membership(1, 1, members), Entry.membership(2, 1, members)));
        view(ONE).write(batch(2, 1, Entry.noOp(2, 2)));
        LogState state = reopen(ONE).recovered();
        assertThat(state.memberships()).containsExactly(new MembershipAt(1, members));
        disk.crash(Survival.NOTHING);
        assertThat(open(disk).open(ONE, new MemoryDisk()).recovered()).isEqualTo(state);
    }

    private SimDisk folderWith(long term) throws IOException {
        SimDisk folder = new SimDisk("folder");
        try (SegmentedLog own = SegmentedLog.open(folder, OWNER, options())) {
            own.write(batch(term, WriteBatch.KEEP_ALL, Entry.noOp(1, term)));
            own.sync();
        }
        return folder;
    }

    @Test
    void onlyAnUnusedReplicaGivesWayToAFolder() throws IOException {
        view(ONE).close();
        try (SharedLogView converted = log.open(ONE, folderWith(3))) {
            assertThat(converted.recovered().lastIndex()).isOne();
        }
        assertThat(termsOn(disk.copy())).isEqualTo(Map.of(ONE, 3L));
        // An equal log with another incarnation is no copy.
        assertThatThrownBy(() -> log.open(ONE, folderWith(3))).isInstanceOf(StorageRefusedException.class);
    }

    @Test
    void aConversionThatLosesTheStartOfAWriteIsRepeated() throws IOException {
        for (long operations = 0; operations < 8; operations++) {
            SimDisk folder = folderWith(3);
            SimDisk shared = disk.copy();
            SharedLog converting = open(shared);
            shared.setFaults(Faults.powerFailureAfter(shared.operations() + operations));
            var _ = catchThrowable(() -> converting.open(ONE, folder));
            long from = shared.unsyncedFiles().isEmpty() ? 0 : shared.unsyncedFrom(lastSegment());
            shared.setFaults(Faults.NONE);
            shared.crash(new Survival() {
                @Override
                public int bytesOf(String file, long sectorOffset) {
                    return sectorOffset < from + BLOCK ? 0 : SimDisk.SECTOR_BYTES;
                }

                @Override
                public boolean keepsDirectoryChange(int number) {
                    return true;
                }
            });
            folder.crash(Survival.NOTHING);
            assertThat(open(shared).open(ONE, folder).recovered().lastIndex()).isOne();
        }
    }

    @Test
    void aFolderThatHasLostItsIdentityIsRefused() throws IOException {
        SimDisk folder = folderWith(3);
        folder.remove("IDENTITY");
        assertThatThrownBy(() -> log.open(ONE, folder)).isInstanceOf(StorageRefusedException.class);
    }
}
