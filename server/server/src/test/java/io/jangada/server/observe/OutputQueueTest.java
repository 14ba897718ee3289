package io.jangada.server.observe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests an output whose reader stops and continues. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Isolated("all queues of the process count their dropped lines together")
class OutputQueueTest {
    @Test
    void aBlockedOutputKeepsTheFirstLinesAndCountsTheOthers() {
        OutputQueue queue = new OutputQueue("pipe");
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        PrintStream out = queue.before(new PrintStream(read, false, UTF_8), UTF_8);
        Semaphore reader = new Semaphore(0);
        queue.add(0, 0, reader::acquireUninterruptibly);
        long droppedBefore = OutputQueue.droppedLines();

        List<String> lines = IntStream.range(0, 2000)
                .mapToObj(i -> i + " " + "x".repeat(1000))
                .toList();
        lines.forEach(out::println);
        queue.flush(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(10));
        assertThat(read.size()).isZero();
        int dropped = (int) (OutputQueue.droppedLines() - droppedBefore);
        assertThat(dropped).isBetween(1000, 1500);

        reader.release();
        queue.flush(System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
        assertThat(read.toString(UTF_8).lines()).isEqualTo(lines.subList(0, lines.size() - dropped));
        out.println("last");
        queue.close();
        assertThat(read.toString(UTF_8).lines()).endsWith("last");
    }
}
