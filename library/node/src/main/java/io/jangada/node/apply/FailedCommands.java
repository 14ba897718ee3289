package io.jangada.node.apply;

import io.jangada.node.folder.FolderMarks;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The commands at which this node has failed, and which it has not applied since. Each has an empty file in the data
 * folder. A crash can only lose a failure, and the node then tries the command again. Thread-safe.
 */
final class FailedCommands {
    private static final String PREFIX = "FAILED-";
    private static final Pattern FILE = Pattern.compile(PREFIX + "([0-9a-f]+-(\\d{1,18})-\\d+-[0-9a-f]{8})");

    private final FolderMarks marks;
    private final SortedMap<Long, String> codes = new TreeMap<>();
    private long appliedIndex;

    FailedCommands(FolderMarks marks) {
        this.marks = marks;
        for (String name : marks.atStart()) {
            Matcher file = FILE.matcher(name);
            if (file.matches()) {
                codes.put(Long.parseLong(file.group(2)), file.group(1));
            }
        }
    }

    synchronized boolean contains(String code) {
        return codes.containsValue(code);
    }

    /** Records a failure, unless the call has only blocked and its batch has ended meanwhile. */
    synchronized void add(long index, String code) {
        if (index > appliedIndex) {
            // A file that a full disk takes later must be deleted too.
            marks.write(PREFIX + code, true);
            codes.put(index, code);
        }
    }

    /** Keeps the file of a skipped command, because a restart can reach the command again. */
    synchronized void skipped(long index) {
        codes.remove(index);
    }

    /** Deletes the failures up to this index. Call it before a client can see the effects of these commands. */
    synchronized void applied(long index) {
        appliedIndex = index;
        while (!codes.isEmpty() && codes.firstKey() <= index) {
            marks.delete(PREFIX + codes.remove(codes.firstKey()));
        }
    }
}
