package io.jangada.bench.measure;

import com.sun.management.ThreadMXBean;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/**
 * Runs a {@link BenchedNode} in this process.
 *
 * <p>It reads one request per line and answers each with one line, until its input ends:
 *
 * <ul>
 *   <li>{@code leads}, {@code state}: the result of the method with this name
 *   <li>{@code allocated}: the bytes that the process has allocated on its heap
 *   <li>{@code heap}: the bytes of the heap and of direct buffers that are in use after a garbage collection
 *   <li>{@code load} with a {@link Load}: executes the load and returns the {@link Load.Result}
 *   <li>{@code serve} with a port: opens a {@link RequestPort}
 *   <li>others: see {@link BenchedNode#control}
 * </ul>
 *
 * <p>If a request fails, the answer is {@link #FAILED} and the reason.
 */
public final class NodeProgram {
    /** The system property with the port on which a node listens, if its address is that of a {@link DelayProxy}. */
    public static final String LISTEN = "jangada.bench.listen";

    static final String FAILED = "failed: ";

    /** Keeps the last value of threads that have ended, so that the sum never decreases. */
    private static final Map<Long, Long> ALLOCATED_BY_THREAD = new HashMap<>();

    private NodeProgram() {}

    /** Starts a node. */
    @FunctionalInterface
    public interface Starter {
        /**
         * Starts the node with this number, from 1.
         *
         * @param folder an empty folder for its data
         * @param ports the ports of all nodes on 127.0.0.1, beginning with that of node 1
         */
        BenchedNode start(int number, Path folder, List<Integer> ports) throws Exception;
    }

    /** Runs the node that the arguments describe: its number, its folder and the ports of all nodes. */
    public static void run(String[] args, Starter starter) throws Exception {
        PrintStream answers = System.out;
        // Libraries may print to the standard output, which is reserved for answers.
        System.setOut(System.err);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        List<Integer> ports = Arrays.stream(args).skip(2).map(Integer::valueOf).toList();
        try (BenchedNode node = starter.start(Integer.parseInt(args[0]), Path.of(args[1]), ports)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                answers.println(answer(node, line));
                answers.flush();
            }
        }
        // Some libraries leave threads that keep the process running.
        System.exit(0);
    }

    private static String answer(BenchedNode node, String line) throws InterruptedException {
        String request = line.split(" ", 2)[0];
        String argument = line.substring(request.length()).strip();
        try {
            return switch (request) {
                case "leads" -> Boolean.toString(node.leads());
                case "state" -> node.state();
                case "allocated" -> Long.toString(allocatedBytes());
                case "serve" -> {
                    RequestPort.serve(node, Integer.parseInt(argument));
                    yield "serving";
                }
                case "heap" -> Long.toString(liveBytes());
                case "load" -> Load.of(argument).run(node::propose).toString();
                default -> node.control(request, argument);
            };
        } catch (IllegalStateException | CompletionException e) {
            return FAILED + String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
        }
    }

    private static long liveBytes() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed()
                + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum();
    }

    private static long allocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        for (long id : threads.getAllThreadIds()) {
            ALLOCATED_BY_THREAD.merge(id, threads.getThreadAllocatedBytes(id), Math::max);
        }
        return ALLOCATED_BY_THREAD.values().stream().mapToLong(Long::longValue).sum();
    }
}
