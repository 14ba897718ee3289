package io.jangada.node.apply;

import io.jangada.core.model.LogState;
import io.jangada.node.folder.FolderMarks;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Proves that no run of this node has applied an entry. Thread-safe.
 *
 * <p>A node applies only durable entries. So the proof holds for each entry after those that the log had, or had lost,
 * at the start. A failure or a clean close passes the proof to the next run, as an empty file that names the first
 * unapplied entry. A crash can only lose a proof.
 */
final class UnappliedEntries {
    /** Release 0.7.0 takes this name for an outdated skip, and deletes the file before it applies anything. */
    private static final Pattern FILE = Pattern.compile("SKIPPED-(\\d{1,18})-0");

    private final FolderMarks marks;
    private final NavigableSet<Long> files = new TreeSet<>();
    private volatile long first;

    UnappliedEntries(FolderMarks marks, LogState log) {
        this.marks = marks;
        long lostIndex = Math.max(
                log.promised().certain().index(), log.promised().possible().index());
        first = Math.max(log.lastIndex(), lostIndex) + 1;
        for (String name : marks.atStart()) {
            Matcher file = FILE.matcher(name);
            if (file.matches()) {
                files.add(Long.parseLong(file.group(1)));
                first = Math.min(first, files.first());
            }
        }
    }

    static boolean isFile(String name) {
        return FILE.matcher(name).matches();
    }

    private static String fileFor(long index) {
        return "SKIPPED-" + index + "-0";
    }

    /** Returns the first entry for which the proof holds. It holds for all later ones too. Never blocks. */
    long first() {
        return first;
    }

    /** Saves the proof for this entry and all later ones, if it holds. */
    synchronized void save(long index) {
        // The file counts as existing even if its write fails, because the result of that is unknown.
        if (index >= first && files.add(index)) {
            marks.write(fileFor(index), true);
        }
    }

    /** Ends the proof up to this index. Call it before a client can see the effects of these entries. */
    synchronized void applied(long index) {
        first = Math.max(first, index + 1);
        while (!files.isEmpty() && files.first() <= index) {
            marks.delete(fileFor(files.first()));
            files.pollFirst();
        }
    }
}
