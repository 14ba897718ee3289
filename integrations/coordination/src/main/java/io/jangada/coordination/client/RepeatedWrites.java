package io.jangada.coordination.client;

import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.session.SessionClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Conditional writes that an instance repeats until the group answers, one at a time. A member also keeps them in a
 * file, because the last members that stop have no quorum. Thread-safe.
 */
final class RepeatedWrites {
    private static final Logger LOG = LoggerFactory.getLogger(RepeatedWrites.class);
    private static final int LIMIT = 4_096;

    private final GroupCalls calls;
    private final SessionClock loop;
    private final Queue<GroupRequest> writes = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Path file;
    private boolean sending;

    RepeatedWrites(GroupCalls calls, SessionClock loop) {
        this.calls = calls;
        this.loop = loop;
    }

    /** Continues the writes of the previous run, and stores further ones in the same file. */
    void keepIn(Path path) {
        file = path;
        try {
            for (String line : Files.exists(path) ? Files.readAllLines(path) : List.<String>of()) {
                writes.add(GroupRequest.decode(HexFormat.of().parseHex(line)));
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("Cannot read {}. Locks of ShedLock from the previous run can last until lockAtMostFor", path, e);
        }
        loop.after(0, this::sendNext);
    }

    synchronized void add(GroupRequest write) {
        if (writes.size() >= LIMIT) {
            throw new IllegalStateException("Cannot repeat another write: " + LIMIT
                    + " have no answer, which is the limit. Check that a majority of the members runs");
        }
        writes.add(write);
        store();
        loop.after(0, this::sendNext);
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    /** After the earlier commands of a session have ended, the next one excludes their late attempts. */
    private void sendNext() {
        if (!sending && !writes.isEmpty()) {
            sending = true;
            int count = writes.size();
            calls.earlierRequests().thenRun(() -> send(count));
        }
    }

    private void send(int count) {
        if (count == 0) {
            sending = false;
            sendNext();
            return;
        }
        calls.untilAnswered(writes.element()).answer.whenComplete((answer, failure) -> {
            if (failure != null) {
                loop.after(ClientTimes.RETRY_NANOS, () -> send(count));
                return;
            } else if (answer.status() == GroupAnswer.Status.REJECTED) {
                LOG.warn("The group rejects a write in the background: {}", answer.text());
            }
            writes.remove();
            send(count - 1);
        });
    }

    /** Never runs on the loop, so the file can have writes that are done. Their conditions make them harmless. */
    private void store() {
        Path path = file;
        try {
            if (path != null && writes.isEmpty()) {
                Files.deleteIfExists(path);
            } else if (path != null) {
                List<String> lines = writes.stream()
                        .map(write -> HexFormat.of().formatHex(write.encode()))
                        .toList();
                Files.move(Files.write(Path.of(path + ".new"), lines), path, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            LOG.warn("Cannot write {}, so a restart loses the writes without an answer. Check the disk", path, e);
        }
    }

    synchronized void close() {
        store();
        if (file == null && !writes.isEmpty()) {
            LOG.warn(
                    "The instance closes without an answer to {} writes, so locks of ShedLock can last until"
                            + " lockAtMostFor. Stop remote clients before the members",
                    writes.size());
        }
    }
}
