package app;

import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.util.FileSystemUtils;

/**
 * Deploys {@link Shop} as the StatefulSet of the manual does, but as local processes, and kills them at random moments.
 * No id may repeat, and the job must never run twice at once. The variable {@code SEED} repeats the random choices.
 */
public final class Deployment {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** Has the ports for peers, those for HTTP 10 higher, and those for clients 100 higher. */
    private final int firstPort = FreePorts.takeRange(105);

    private final Map<Integer, Process> running = new ConcurrentSkipListMap<>();
    private final long startNanos = System.nanoTime();
    private final Random random;
    private int listed;
    private String removed = "";
    private int kills;

    private Deployment(long seed) {
        System.out.println("SEED=" + seed);
        random = new Random(seed);
    }

    public static void main(String[] args) throws Exception {
        String seed = System.getenv("SEED");
        Deployment deployment = new Deployment(seed == null ? new Random().nextLong() : Long.parseLong(seed));
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> deployment.running.values().forEach(Process::destroyForcibly)));
        deployment.run();
    }

    private void run() throws Exception {
        Files.writeString(Path.of("ids"), "");
        Files.writeString(Path.of("jobs"), "");
        for (int size : List.of(1, 3, 5)) {
            int previous = listed;
            listed = size;
            for (int instance = previous; instance < size; instance++) {
                start(instance);
            }
            killDuringStartOf(size - 1);
            roll(previous, false);
            check("grown to " + size);
        }

        listed = 3;
        removed = addresses(3, 5);
        roll(5, false);
        stop(4);
        stop(3);
        check("shrunk to 3");

        removed = "";
        roll(3, true);
        check("empty disks");

        for (int count = 1; count <= 3; count++) {
            Thread.sleep(random.nextInt(2_000));
            int holder = jobHolder();
            for (int next = 0; next < count; next++) {
                killAndStart(Math.floorMod(holder + next, 3));
            }
            check("killed " + count + " at once");
        }
    }

    /**
     * Replaces the first instances from the highest to the lowest, and waits only for their readiness. Without a
     * configured secret, further instances join when the leader has the longer list.
     */
    private void roll(int count, boolean erases) throws Exception {
        awaitReady(count);
        for (int instance = count - 1; instance >= 0; instance--) {
            stop(instance);
            if (erases) {
                FileSystemUtils.deleteRecursively(folder(instance));
                start(instance);
                killDuringStartOf(instance);
            } else {
                start(instance);
            }
            awaitReady(count);
        }
    }

    /** Kills any instance at about the time at which a new one joins. */
    private void killDuringStartOf(int instance) throws Exception {
        await("the folder of instance " + instance, () -> Files.exists(folder(instance)));
        Thread.sleep(random.nextInt(3_000));
        killAndStart(random.nextInt(listed));
    }

    private void killAndStart(int instance) throws Exception {
        running.get(instance).destroyForcibly().waitFor();
        kills++;
        start(instance);
    }

    private void start(int instance) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Shop.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(instance).toFile()));
        Map<String, String> variables = builder.environment();
        variables.put("JANGADAGROUP_MEMBERS", addresses(0, listed));
        variables.put("JANGADAGROUP_REMOVE", removed);
        variables.put("MANAGEMENT_ENDPOINT_HEALTH_GROUP_READINESS_INCLUDE", "readinessState,jangadaCoordination");
        variables.put("SERVER_ADDRESS", "127.0.0.1");
        // Only these differ between the instances.
        variables.put("JANGADAGROUP_SELF", addresses(instance, instance + 1));
        variables.put("JANGADA_DIRECTORY", folder(instance).toString());
        variables.put("SERVER_PORT", Integer.toString(httpPort(instance)));
        running.put(instance, builder.start());
    }

    private void stop(int instance) throws Exception {
        Process process = running.get(instance);
        process.destroy();
        await("the end of instance " + instance, () -> !process.isAlive());
        running.remove(instance);
    }

    private void awaitReady(int count) throws Exception {
        for (int instance = 0; instance < count; instance++) {
            awaitAnswer(instance, "/actuator/health/readiness", "\"UP\"");
        }
    }

    private void check(String step) throws Exception {
        awaitReady(listed);
        int before = column("ids", 0).size();
        for (int instance : running.keySet()) {
            awaitAnswer(instance, "/voters", listed + " of " + listed);
            long pid = running.get(instance).pid();
            await("an id from instance " + instance, () -> column("ids", 1).lastIndexOf(pid) >= before);
        }
        await("the job", () -> jobHolder() >= 0);
        List<Long> ids = column("ids", 0);
        List<Long> tokens = column("jobs", 0);
        if (ids.stream().distinct().count() != ids.size()) {
            throw new AssertionError(step + ": the counter has repeated an id");
        } else if (tokens.contains(-1L) || !tokens.equals(tokens.stream().sorted().distinct().toList())) {
            throw new AssertionError(step + ": the job ran twice at once (-1), or its tokens did not grow: " + tokens);
        }
        System.out.printf(
                "%s: %d ids, %d starts of the job, %d kills, %d s%n",
                step, ids.size(), tokens.size(), kills, (System.nanoTime() - startNanos) / 1_000_000_000);
    }

    /** Returns the instance that has started the job last, or -1 if that process has ended. */
    private int jobHolder() throws IOException {
        List<Long> pids = column("jobs", 1);
        return running.keySet().stream()
                .filter(instance -> !pids.isEmpty() && running.get(instance).pid() == pids.get(pids.size() - 1))
                .findAny()
                .orElse(-1);
    }

    /** Omits a last line that is still being written. */
    private static List<Long> column(String file, int index) throws IOException {
        String text = Files.readString(Path.of(file));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> Long.valueOf(line.split(" ")[index]))
                .toList();
    }

    private void awaitAnswer(int instance, String path, String expected) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + httpPort(instance) + path);
        await(expected + " at " + path + " of instance " + instance, () -> {
            try {
                return Checks.get(uri).contains(expected);
            } catch (IOException notReady) {
                return false;
            }
        });
    }

    private void await(String subject, Callable<Boolean> condition) throws Exception {
        for (long end = System.nanoTime() + PATIENCE.toNanos(); !condition.call(); Thread.sleep(100)) {
            if (System.nanoTime() - end > 0) {
                for (int instance : running.keySet()) {
                    List<String> lines = Files.readAllLines(log(instance));
                    lines.subList(Math.max(0, lines.size() - 20), lines.size())
                            .forEach(line -> System.out.println(instance + ": " + line));
                }
                throw new AssertionError("The wait for " + subject + " has timed out");
            }
        }
    }

    private String addresses(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(instance -> "127.0.0.1:" + (firstPort + instance))
                .collect(Collectors.joining(","));
    }

    private int httpPort(int instance) {
        return firstPort + 10 + instance;
    }

    private static Path folder(int instance) {
        return Path.of("data-" + instance);
    }

    private static Path log(int instance) {
        return Path.of("log-" + instance);
    }
}
