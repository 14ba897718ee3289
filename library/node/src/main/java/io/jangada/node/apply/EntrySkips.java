package io.jangada.node.apply;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.GroupId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.NodeConfig;
import io.jangada.node.disk.LogReads;
import io.jangada.node.disk.UnreadableEntryException;
import io.jangada.node.folder.FolderMarks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Skips the committed commands that an operator names. Only for the thread of the {@link Applier}.
 *
 * <p>A setting can differ between members and between starts, so the log decides:
 *
 * <ul>
 *   <li>A node with the setting waits before the command until a <em>skip record</em> for it is committed.
 *       {@code SkipSurvey} appends that record if all members have {@linkplain FailedCommands failed} at the command. A
 *       failure counts only with the {@linkplain UnappliedEntries proof} that no run of its node has applied the
 *       command. A node without such a failure tries the command first.
 *   <li>A node that reaches a record without having skipped its command stops. So do releases without this class.
 *   <li>No batch ends between the command and its record. So a stored state in that range has applied the command,
 *       unless a file in the data folder records the skip. A state machine can store its state in each apply.
 * </ul>
 */
final class EntrySkips {
    private static final Logger LOG = LoggerFactory.getLogger(EntrySkips.class);
    private static final String PROPERTY = "jangada.skipEntries";
    private static final String FIND = "find";
    private static final Pattern MARK = Pattern.compile("SKIPPED-(\\d{1,18})-(\\d{1,18})");
    private static final String MAY_HAVE_RUN = "A skip is impossible, because an earlier run may have applied and"
            + " acknowledged this entry: correct the code, or restore the code and the files of that run. If the other"
            + " members have already skipped it, restart this node with their value of " + PROPERTY;

    private final GroupId group;
    private final LogReads log;
    private final long lastAtStart;
    private final SkipWait skipWait;
    private final FolderMarks marks;
    private final FailedCommands failures;
    private final UnappliedEntries unapplied;
    private final Set<String> codes = new LinkedHashSet<>();
    /** The indexes of the skipped commands whose records are not applied yet. */
    private final Set<Long> skipped = new HashSet<>();

    /** The index of the command before which this node waits; 0 if there is none. */
    private long waitingAt;

    private boolean hasFailedThere;

    /** The index of the latest command that this node tries although the setting names it. */
    private long triedIndex;

    private long searchedTo;
    private long searchedTerm;

    EntrySkips(NodeConfig config, Stores ports, StartState start, SkipWait skipWait, FolderMarks marks) {
        this.marks = marks;
        this.failures = new FailedCommands(marks);
        this.unapplied = new UnappliedEntries(marks, ports.storage().recovered());
        this.group = config.group();
        this.log = ports.log();
        this.lastAtStart = ports.storage().recovered().lastIndex();
        this.skipWait = skipWait;
        add(System.getProperty(PROPERTY, ""));
        resume(start);
    }

    /** Continues the skips that the stored state has passed without their records, and deletes the files of others. */
    private void resume(StartState start) {
        SnapshotMeta snapshot = start.recovered().snapshot();
        long saved = snapshot == null ? 0 : snapshot.index();
        long stored = start.stateMachineIndex();
        batchEnded(Math.max(saved, stored));
        for (String name : marks.atStart()) {
            Matcher mark = MARK.matcher(name);
            if (!mark.matches() || UnappliedEntries.isFile(name)) {
                continue;
            }
            long command = Long.parseLong(mark.group(1));
            long record = Long.parseLong(mark.group(2));
            // A snapshot between the two entries is from a member that has applied the command.
            if (stored > 0 && stored < record && (saved >= record || (saved < command && command <= stored))) {
                skipped.add(command);
            } else {
                marks.delete(name);
            }
        }
    }

    /** Adds codes, separated by commas. Call it before the node runs. */
    void add(String setting) {
        for (String code : setting.split("[,\\s]+")) {
            if (code.matches(FIND + "|[0-9a-f]+-\\d+-\\d+-[0-9a-f]{8}")) {
                codes.add(code);
            } else if (!code.isEmpty()) {
                throw new IllegalArgumentException("skipEntries contains \"" + code
                        + "\", which is no code of an entry." + " Copy the value from the error of the stopped node");
            }
        }
    }

    private String codeOf(Entry command) {
        CRC32C checksum = new CRC32C();
        checksum.update(command.payload());
        return group + "-" + command.index() + "-" + command.term() + "-"
                + HexFormat.of().toHexDigits((int) checksum.getValue());
    }

    /**
     * Records a failure, and returns how to skip its command, how to find it, or why that is impossible.
     *
     * @param command null if the cause is one of several commands
     * @param last the last entry that can be the cause
     */
    String failedAt(@Nullable Entry command, Entry last) {
        return recordFailure(command, last, Runnable::run);
    }

    /** As {@link #failedAt}, for a call that blocks. It does not wait for the disk. Thread-safe. */
    String blockedAt(@Nullable Entry command, Entry last) {
        return recordFailure(command, last, marks::later);
    }

    /** Ends the failures and proofs up to this index. Call it before a client can see the effects of the entries. */
    void batchEnded(long index) {
        unapplied.applied(index);
        failures.applied(index);
    }

    /** Returns the task that saves the proof for the unapplied entries of a closed log, or null if there are none. */
    @Nullable
    Runnable lastProof(long lastIndex) {
        long first = unapplied.first();
        return marks.hasFolder() && first <= lastIndex ? () -> unapplied.save(first) : null;
    }

    private String recordFailure(@Nullable Entry command, Entry last, Executor writer) {
        if (!marks.hasFolder()) {
            return "A skip is impossible, because it needs a data folder";
        }
        long first = unapplied.first();
        if (last.index() < first) {
            return MAY_HAVE_RUN;
        }
        String option = " restart all members with the Java option -D" + PROPERTY + "=";
        writer.execute(() -> unapplied.save(command == null ? first : command.index()));
        if (command == null) {
            return "To find the command," + option + settingWith(FIND);
        }
        String code = codeOf(command);
        writer.execute(() -> failures.add(command.index(), code));
        return "If all members fail at this entry, and none has ever applied it, you can skip it instead:" + option
                + settingWith(code);
    }

    /** Returns whether this entry must end its batch, so that a failure identifies it. */
    boolean isolates(long index) {
        return !codes.isEmpty() && (codes.contains(FIND) || index == triedIndex);
    }

    /** Returns whether the setting names this entry, and its record has not been found. */
    boolean needsRecord(Entry entry) {
        return !codes.isEmpty()
                && entry.type() != EntryType.RESTORE
                && entry.index() != triedIndex
                && !skipped.contains(entry.index())
                && codes.contains(codeOf(entry));
    }

    void waitAt(Entry command) {
        waitingAt = command.index();
        hasFailedThere = failures.contains(codeOf(command)) && command.index() >= unapplied.first();
        searchedTo = command.index();
        searchedTerm = command.term();
    }

    boolean waits() {
        return waitingAt != 0;
    }

    /** Returns whether the current batch must not end. */
    boolean isOpen() {
        return waits() || !skipped.isEmpty();
    }

    /** Searches committed entries for the awaited record. Returns whether the node can continue. */
    boolean search(Collection<? extends ApplyQueue.Commit<?>> commits) throws IOException {
        if (!waits()) {
            return true;
        }
        for (ApplyQueue.Commit<?> commit : commits) {
            for (Entry entry : commit.toIndex() > searchedTo ? commit.entries() : List.<Entry>of()) {
                searchDisk(entry.index() - 1);
                examine(entry);
            }
            searchDisk(commit.toIndex());
        }
        if (waits() && !hasFailedThere && skipWait.isWantedByMajority(waitingAt)) {
            triedIndex = waitingAt;
            waitingAt = 0;
        }
        skipWait.waitAt(waitingAt, hasFailedThere, searchedTerm, recordFor(waitingAt));
        return !waits();
    }

    private void searchDisk(long toIndex) throws IOException {
        while (waits() && searchedTo < toIndex) {
            List<Entry> entries = log.read(searchedTo + 1, toIndex, 1 << 20);
            if (entries.isEmpty()) {
                return; // A snapshot has replaced them.
            }
            entries.forEach(this::examine);
        }
    }

    private void examine(Entry entry) {
        if (waits() && entry.index() == searchedTo + 1) {
            searchedTo = entry.index();
            searchedTerm = entry.term();
            if (targetOf(entry) == waitingAt) {
                LOG.warn(inGroup("skipping the command at index {}, as entry {} decides"), waitingAt, searchedTo);
                marks.write("SKIPPED-" + waitingAt + "-" + searchedTo, true);
                skipped.add(waitingAt);
                failures.skipped(waitingAt);
                waitingAt = 0;
            }
        }
    }

    /** Earlier releases can store this payload, and stop when they apply it. */
    private static byte[] recordFor(long index) {
        return LoggedBackup.decision(-index);
    }

    /** Returns the index of the command that an entry skips, or 0 if it is no record. */
    static long targetOf(Entry entry) {
        return entry.type() != EntryType.RESTORE || LoggedBackup.isPiece(entry)
                ? 0
                : Math.max(0, -ByteBuffer.wrap(entry.payload()).getLong(1));
    }

    /** Applies a skipped command or a record. Returns false for any other entry. */
    boolean apply(Entry entry) {
        long target = targetOf(entry);
        if (target != 0 && !skipped.remove(target)) {
            throw new UnusableStateException("the group has skipped the command at index " + target + ", but this node"
                    + " has applied it. Move any storage of its state machine away, and restart it with -D" + PROPERTY
                    + valueToSkip(target)
                    + ". If this error remains, a snapshot contains the command: replace this member");
        }
        return target != 0 || (!skipped.isEmpty() && skipped.contains(entry.index()));
    }

    private String valueToSkip(long index) {
        List<Entry> found;
        try {
            found = log.read(index, index, 1);
        } catch (UnreadableEntryException e) {
            found = List.of();
        }
        return found.isEmpty() ? " of the other members" : "=" + settingWith(codeOf(found.get(0)));
    }

    private String settingWith(String added) {
        Set<String> next = new LinkedHashSet<>(codes);
        next.add(added);
        return String.join(",", next);
    }

    /**
     * Returns whether the log of this start has a later record for an applied command. If all members restart without
     * the setting before that record is committed, their snapshots would leave no state without the command.
     */
    boolean mayBeSkipped(long appliedIndex) {
        try {
            for (long next = appliedIndex + 1; next <= lastAtStart; ) {
                List<Entry> entries = log.read(next, lastAtStart, 1 << 20);
                if (entries.isEmpty()
                        || entries.stream()
                                .anyMatch(entry -> targetOf(entry) != 0 && targetOf(entry) <= appliedIndex)) {
                    return !entries.isEmpty();
                }
                next += entries.size();
            }
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Records that a snapshot replaces the state. */
    void reset() {
        if (isOpen()) {
            skipped.clear();
            waitingAt = 0;
            skipWait.waitAt(0, false, 0, recordFor(0));
        }
    }
}
