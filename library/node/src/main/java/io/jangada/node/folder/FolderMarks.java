package io.jangada.node.folder;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.MarkFolder;
import io.jangada.node.request.Inbox;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The facts that a node keeps across restarts, as empty files in its data folder. Only for the thread of the loop. */
public final class FolderMarks {
    private static final Logger LOG = LoggerFactory.getLogger(FolderMarks.class);

    /** The names of the files. */
    public enum Mark {
        /** A recovered group has replaced the group of this folder. */
        REPLACED,

        /** The state has differed from that of a majority. */
        OUTVOTED,

        /** The state is from a snapshot of another member, and no comparison has confirmed it. */
        UNCHECKED,

        /** The settings of an earlier start have removed this member. */
        LEFT,
        /** The group has sessions, so logged commands without one had no effect. An operator can create this file. */
        SESSIONS,
        /** An operator confirms that the node runs without sessions, although its data has their format. */
        NO_SESSIONS
    }

    private final Set<Mark> marks = EnumSet.noneOf(Mark.class);
    private final @Nullable MarkFolder folder;
    private final Executor worker;
    private final Inbox<?> inbox;
    private final List<String> atStart;
    /** The files that a full disk has not taken yet. */
    private final Set<String> unwritten = ConcurrentHashMap.newKeySet();

    /** Without a folder, the marks end with the node. */
    public FolderMarks(@Nullable MarkFolder folder, Executor worker, Inbox<?> inbox) {
        this.folder = folder;
        this.worker = worker;
        this.inbox = inbox;
        try {
            this.atStart = folder == null
                    ? List.of()
                    : folder.list().stream().filter(name -> !name.contains(".")).toList();
            Arrays.stream(Mark.values())
                    .filter(mark -> atStart.contains(mark.name()))
                    .forEach(marks::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean has(Mark mark) {
        return marks.contains(mark);
    }

    /** Returns the words for a file in a message. */
    public String describe(Object name) {
        return "the file " + name + " in " + (folder == null ? "its data folder" : folder.location());
    }

    /** Changes a mark. The file is written before all later work of the worker. */
    public void set(Mark mark, boolean value) {
        if ((value ? marks.add(mark) : marks.remove(mark)) && folder != null) {
            worker.execute(() -> write(mark.name(), value));
        }
    }

    /** Returns the files without an extension that existed at the start. */
    public List<String> atStart() {
        return atStart;
    }

    /** Creates or deletes a file on the calling thread, and returns whether that has succeeded. Thread-safe. */
    public synchronized boolean write(String name, boolean exists) {
        unwritten.remove(name);
        try {
            if (folder != null) {
                folder.set(name, exists);
            }
            return true;
        } catch (IOException e) {
            if (exists && FileErrors.isDiskFull(e)) {
                unwritten.add(name);
            }
            LOG.warn(inGroup("cannot change {}, so a restart undoes that. Check the disk"), describe(name), e);
            return false;
        }
    }

    /** Creates the files for which the disk was full. Call it when its free space has changed. */
    public void retry() {
        if (!unwritten.isEmpty()) {
            worker.execute(this::writeUnwritten);
        }
    }

    private synchronized void writeUnwritten() {
        List.copyOf(unwritten).forEach(name -> write(name, true));
    }

    /** Deletes a file that must not be there at the next start. Thread-safe. */
    public void delete(String name) {
        if (!write(name, false)) {
            throw new IllegalStateException("Cannot delete " + describe(name) + ". Check the disk");
        }
    }

    public boolean hasFolder() {
        return folder != null;
    }

    /** Runs a task that writes files on the worker, for a caller that must not wait for the disk. Thread-safe. */
    public void later(Runnable task) {
        worker.execute(task);
    }

    /** Runs an action on the loop after the earlier changes are written. */
    public void afterwards(Runnable action) {
        if (folder == null) {
            action.run();
        } else {
            worker.execute(() -> inbox.run(turn -> action.run()));
        }
    }

    /** Runs an action on the loop if an operator has created this file. */
    public void ifExists(String name, Runnable action) {
        worker.execute(() -> {
            try {
                if (folder != null && folder.list().contains(name)) {
                    inbox.run(turn -> action.run());
                }
            } catch (IOException e) {
                LOG.debug(inGroup("cannot look for {}"), describe(name), e);
            }
        });
    }
}
