package io.jangada.verify.coordination;

import io.jangada.coordination.Coordination;
import io.jangada.coordination.CoordinationBuilder;
import io.jangada.coordination.FencedLock;
import io.jangada.coordination.LockLostException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/**
 * Increments a number in a file under a lock, again and again. Between its read and its write, it waits for a file from
 * the test, and it never checks its lock. So only the token protects the number.
 *
 * <p>Arguments: the number of the instance, and then three addresses for members and three for clients. Instance 4 is a
 * remote client.
 */
public final class GuardedFileProgram {
    /** Each line has a token, a number, and {@code read} or {@code wrote}. */
    static final String FILE = "guarded";

    private GuardedFileProgram() {}

    public static void main(String[] args) throws Exception {
        int self = Integer.parseInt(args[0]);
        CoordinationBuilder builder = Coordination.builder().timeToLive(Duration.ofSeconds(3));
        if (self == 4) {
            builder.connectTo(List.of(args).subList(4, 7));
        } else {
            builder.directory(Path.of("member" + self)).serveClients(args[3 + self]);
            for (int id = 1; id <= 3; id++) {
                builder = id == self ? builder.self(id, args[id]) : builder.peer(id, args[id]);
            }
        }
        FencedLock lock = builder.start().lock("file");
        while (true) {
            lock.lock();
            try {
                increment(lock.token());
            } catch (LockLostException early) {
                System.out.println("no token");
            }
            try {
                lock.unlock();
            } catch (LockLostException lost) {
                System.out.println("lost");
            }
        }
    }

    private static void increment(long token) throws IOException, InterruptedException {
        long number = access(token, -1);
        System.out.println("holding " + token);
        while (!Files.exists(Path.of("go" + token))) {
            Thread.sleep(10);
        }
        System.out.println((number >= 0 && access(token, number + 1) >= 0 ? "accepted " : "rejected ") + token);
    }

    /** Reads the number, or writes it if the argument is not negative. Returns -1 if the file has a higher token. */
    private static long access(long token, long written) throws IOException {
        try (FileChannel guard =
                FileChannel.open(Path.of("guard"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            guard.lock();
            List<String> lines = Files.readAllLines(Path.of(FILE));
            String[] last = lines.get(lines.size() - 1).split(" ");
            if (Long.parseLong(last[0]) > token) {
                return -1;
            }
            long number = written < 0 ? Long.parseLong(last[1]) : written;
            Files.writeString(
                    Path.of(FILE),
                    token + " " + number + (written < 0 ? " read\n" : " wrote\n"),
                    StandardOpenOption.APPEND);
            return number;
        }
    }
}
