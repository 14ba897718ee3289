package io.jangada;

import static io.jangada.rig.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus.Health;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.node.LocalNode;
import io.jangada.rig.RealRig;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Calls every public method and constructor of the library with null, extreme and unrelated arguments, on one node of
 * three. Reflection finds the methods, so new ones are included. No node may stop, the replicas must stay equal, and
 * every future must complete.
 */
@Timeout(120)
class CallerMistakesTest {
    private static final long SEED = 20_261_218;
    private static final int CALLS = 30;
    private static final List<Class<?>> MODULES =
            List.of(RaftNode.class, LocalNode.class, Session.class, Jangada.class);

    /** Records every command with its index, to compare the replicas. */
    private static final class Recording implements StateMachine<SessionReply<String>> {
        private final SessionStateMachine<String> machine = new SessionStateMachine<>(new Lines(), ResultCodec.TEXT);
        private final SortedMap<Long, Integer> commands = new TreeMap<>();

        @Override
        public SessionReply<String> apply(long index, long term, byte[] command) {
            commands.put(index, Arrays.hashCode(command));
            return machine.apply(index, term, command);
        }
    }

    /** A future and the name of the call that returned it. */
    private record Pending(CompletableFuture<?> future, String call) {}

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    /** The address of a member that does not answer. */
    private final ServerSocket silent = rig.own(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));

    private final SampleArguments samples = new SampleArguments(SEED, "127.0.0.1:" + silent.getLocalPort());
    private final List<Recording> machines = new ArrayList<>();
    private final List<RaftNode<SessionReply<String>>> nodes = new ArrayList<>();
    private final List<Pending> futures = new ArrayList<>();
    private final List<String> unclear = new ArrayList<>();

    private void startThree() throws IOException {
        for (int id = 1; id <= 3; id++) {
            machines.add(new Recording());
            nodes.add(rig.start(rig.member(id, 3, machines.get(id - 1)).requestTimeout(Duration.ofSeconds(2))));
        }
    }

    CallerMistakesTest() throws IOException {}

    /** Returns the public classes of the modules, without the packages {@code spi} and {@code error}. */
    private static List<Class<?>> publicClasses() throws Exception {
        List<Class<?>> all = new ArrayList<>();
        for (Class<?> known : MODULES) {
            URI place =
                    known.getProtectionDomain().getCodeSource().getLocation().toURI();
            if (place.getPath().endsWith(".jar")) {
                try (FileSystem jar = FileSystems.newFileSystem(Path.of(place))) {
                    addClasses(jar.getPath("/"), known.getPackageName(), all);
                }
            } else {
                addClasses(Path.of(place), known.getPackageName(), all);
            }
        }
        all.sort(Comparator.comparing(Class::getName));
        return all;
    }

    private static void addClasses(Path root, String packageName, List<Class<?>> all) throws Exception {
        List<String> names;
        try (Stream<Path> files = Files.list(root.resolve(packageName.replace('.', '/')))) {
            names = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".class") && !name.equals("package-info.class"))
                    .map(name -> packageName + "." + name.substring(0, name.length() - ".class".length()))
                    .toList();
        }
        for (String name : names) {
            Class<?> found = Class.forName(name, false, CallerMistakesTest.class.getClassLoader());
            if (Modifier.isPublic(found.getModifiers())) {
                all.add(found);
            }
        }
    }

    private void call(Executable executable, @Nullable Object target) throws Exception {
        Object[] arguments =
                Arrays.stream(executable.getParameterTypes()).map(samples::of).toArray();
        String call = executable.getDeclaringClass().getSimpleName() + "." + executable.getName();
        try {
            Object result = executable instanceof Constructor<?> constructor
                    ? constructor.newInstance(arguments)
                    : ((Method) executable).invoke(target, arguments);
            if (result instanceof CompletableFuture<?> future) {
                futures.add(new Pending(future, call));
            } else if (result instanceof AutoCloseable opened) {
                opened.close();
            }
        } catch (InvocationTargetException e) {
            Throwable why = e.getTargetException();
            boolean clear = (why instanceof NullPointerException
                            || why instanceof IllegalArgumentException
                            || why instanceof IllegalStateException)
                    && why.getMessage() != null;
            if (target != null && !clear) {
                unclear.add(call + ": " + why);
            }
        }
        SampleArguments.reuse(arguments);
        // A callback in this thread may have interrupted it.
        boolean _ = Thread.interrupted();
    }

    /** Calls the public methods of a type, except {@code close}, and returns their number. */
    private int callAll(Class<?> type, @Nullable Object target) throws Exception {
        List<Executable> all = new ArrayList<>(List.of(type.getMethods()));
        all.addAll(List.of(type.getConstructors()));
        all.removeIf(executable -> executable.getDeclaringClass() == Object.class
                || executable.getName().equals("close")
                || (Modifier.isAbstract(executable.getDeclaringClass().getModifiers())
                        && executable instanceof Constructor<?>)
                || (target == null
                        && executable instanceof Method method
                        && !Modifier.isStatic(method.getModifiers())));
        all.sort(Comparator.comparing(Executable::toString));
        for (Executable executable : all) {
            for (int i = 0; i < CALLS; i++) {
                call(executable, target);
            }
        }
        return all.size();
    }

    @Test
    void noMistakeStopsANodeOrMakesReplicasDiffer() throws Exception {
        startThree();
        RaftNode<SessionReply<String>> victim = nodes.get(0);
        SessionOptions options = SessionOptions.DEFAULT.withDeadline(Duration.ofSeconds(20));
        Session<String> session = get(Session.open(victim, SessionOptions.DEFAULT));
        Session<String> careless = get(Session.open(victim, options));
        samples.add(RaftNode.class, victim);
        int tried = 0;
        for (Class<?> type : publicClasses()) {
            tried += callAll(type, null);
        }
        tried += callAll(RaftNode.class, victim);
        tried += callAll(Session.class, careless);
        tried += callAll(Jangada.class, Jangada.builder(new Lines()));
        assertThat(tried).isGreaterThan(80);
        assertThat(unclear).isEmpty();
        assertThat(futures.size()).isGreaterThan(150);
        assertThat(get(CompletableFuture.allOf(
                                futures.stream().map(Pending::future).toArray(CompletableFuture[]::new))
                        .handle((nothing, why) -> true)
                        .completeOnTimeout(false, 30, TimeUnit.SECONDS)))
                .as(() -> "futures that never complete: "
                        + futures.stream()
                                .filter(pending -> !pending.future().isDone())
                                .map(Pending::call)
                                .toList())
                .isTrue();
        nodes.forEach(node -> node.reconfigure(settings -> settings.withRequestTimeout(Duration.ofMinutes(1))));
        assertThat(get(session.submit("line".getBytes(StandardCharsets.UTF_8)))).isNotEmpty();
        for (RaftNode<?> node : nodes) {
            assertThat(get(node.readBarrier())).isPositive();
            assertThat(node.status().health()).isEqualTo(Health.RUNNING);
        }
        // A command that has timed out can still commit between two reads.
        long end = get(victim.readBarrier()) + 1;
        List<Map<Long, Integer>> applied = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Recording machine = machines.get(i);
            applied.add(get(nodes.get(i).read(() -> new TreeMap<>(machine.commands.headMap(end)))));
        }
        assertThat(applied.get(1)).isEqualTo(applied.get(0));
        assertThat(applied.get(2)).isEqualTo(applied.get(0));
    }
}
