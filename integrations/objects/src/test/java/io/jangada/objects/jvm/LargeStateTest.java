package io.jangada.objects.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.LocalNetwork;
import io.jangada.api.StateMachine;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A state that fits the heap as objects stops neither commands nor upgrades, whatever the size of its JSON. */
@Timeout(120)
@Deprecated
final class LargeStateTest {
    /** The number of letters that can be created before the heap seems full. */
    private static final AtomicLong FREE_LETTERS = new AtomicLong(Long.MAX_VALUE);

    record Letter(List<Long> numbers) {
        Letter {
            if (FREE_LETTERS.decrementAndGet() < 0) {
                throw new OutOfMemoryError("Java heap space");
            }
        }
    }

    static final class Post {
        final List<String> texts = new ArrayList<>();
        final List<URI> links = new ArrayList<>();
        final List<Letter> letters = new ArrayList<>();
        byte[] filter = new byte[0];
    }

    /** Stores one value of about 9 KB of JSON in many places. */
    record Share(int kind, int places) implements Command<Post, Boolean> {
        @Override
        public Boolean applyTo(Post post, CommandContext context) {
            String text = "x".repeat(9_000);
            List<Long> numbers = LongStream.range(-450, 0)
                    .map(i -> Long.MAX_VALUE + i)
                    .boxed()
                    .toList();
            return switch (kind) {
                case 0 -> post.texts.addAll(Collections.nCopies(places, text));
                case 1 -> post.links.addAll(Collections.nCopies(places, URI.create("urn:" + text)));
                default -> post.letters.addAll(Collections.nCopies(places, new Letter(numbers)));
            };
        }
    }

    record Enlarge(int bytes) implements Command<Post, Integer> {
        @Override
        public Integer applyTo(Post post, CommandContext context) {
            post.filter = new byte[bytes];
            return bytes;
        }
    }

    private static Replicated.Builder<Post> builder(Class<?>... commands) {
        return Replicated.builder(Post::new).commands(commands);
    }

    private static Replicated<Post> start(Path folder, Class<?>... commands) throws IOException {
        return builder(commands)
                .directory(folder)
                .options(options -> options.withDeadline(Duration.ofSeconds(40)))
                .node(node -> node.self(1, "127.0.0.1:10001").network(new LocalNetwork()))
                .start();
    }

    /** Runs in a heap of 40 MB. Each state has more JSON than that. */
    public static void main(String[] arguments) throws IOException {
        for (int kind = 0; kind < 3; kind++) {
            Path folder = Path.of(arguments[0], "kind" + kind);
            try (Replicated<Post> post = start(folder, Share.class)) {
                post.execute(new Share(kind, 5_000)).join();
            }
            try (Replicated<Post> upgraded = start(folder, Share.class, Enlarge.class)) {
                upgraded.execute(new Enlarge(1)).join();
                System.out.println("places: "
                        + upgraded.read(post -> post.texts.size() + post.links.size() + post.letters.size())
                                .join());
            }
        }
    }

    @Test
    @Tag("release")
    void sharedValuesAreNotMultipliedByACheckOrAnUpgrade(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx40m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LargeStateTest.class.getName(),
                        folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as(Files.readString(output)).isZero();
            assertThat(Files.readAllLines(output))
                    .filteredOn("places: 5000"::equals)
                    .hasSize(3);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void oldCommandsWorkIfAnUpgradeLacksMemory(@TempDir Path folder) throws Exception {
        try (Replicated<Post> post = start(folder, Share.class)) {
            post.execute(new Share(2, 1)).get();
            // Makes the state too large for the checks after commands, which would copy the letter.
            post.execute(new Share(0, 500)).get();
        }
        FREE_LETTERS.set(1); // The restore needs one, and the upgrade another.
        try (Replicated<Post> upgraded = start(folder, Share.class, Enlarge.class)) {
            assertThat(upgraded.execute(new Share(0, 1)).get()).isTrue();
            assertThatThrownBy(upgraded.execute(new Enlarge(1))::get)
                    .hasCauseInstanceOf(CommandRejectedException.class)
                    .hasMessageContaining("-Xmx");
            FREE_LETTERS.set(Long.MAX_VALUE);
            assertThat(upgraded.execute(new Enlarge(1)).get()).isOne();
        } finally {
            FREE_LETTERS.set(Long.MAX_VALUE);
        }
    }

    @Test
    void aByteArrayCanExceedJacksonsLimitForStrings(@TempDir Path folder) throws Exception {
        Enlarge enlarge = new Enlarge(16 << 20);
        try (Replicated<Post> post = start(folder, Enlarge.class)) {
            post.execute(enlarge).get();
            post.node().takeSnapshot().get();
        }
        try (Replicated<Post> post = start(folder, Enlarge.class)) {
            assertThat(post.read(state -> state.filter.length).get()).isEqualTo(enlarge.bytes);
        }
        Replicated.Builder<Post> builder = builder(Enlarge.class);
        StateMachine<byte[]> machine = builder.testMachine();
        machine.apply(1, 1, builder.encode(enlarge));
        machine.batchApplied(1);
        assertThat(builder.stateOf(machine).filter.length).isEqualTo(enlarge.bytes);
    }
}
