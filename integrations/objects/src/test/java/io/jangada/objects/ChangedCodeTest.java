package io.jangada.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.MemberList;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Another release must not silently change the outcome of earlier commands. Closing only the node omits the last
 * snapshot.
 */
@Timeout(120)
@Deprecated
final class ChangedCodeTest {
    static final class Till {
        long cents;
        Set<String> tags = new TreeSet<>();
    }

    record Book(long cents) implements Command<Till, Long> {
        @Override
        public Long applyTo(Till till, CommandContext context) {
            till.tags = cents < 0 ? new HashSet<>() : till.tags;
            return till.cents += cents;
        }
    }

    @StoredName("Book")
    record Corrected(long cents) implements Command<Till, Long> {
        @Override
        public Long applyTo(Till till, CommandContext context) {
            return till.cents += 2 * cents;
        }
    }

    @StoredName("Book")
    record Careless(long cents, String tag) implements Command<Till, Boolean> {
        @Override
        public Boolean applyTo(Till till, CommandContext context) {
            return till.tags.add(tag);
        }
    }

    private final List<String> addresses = FreePorts.addresses(2);
    private final Path folder;

    ChangedCodeTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private Replicated<Till> start(Class<?> command, int member) throws IOException {
        return start(command, member, member + 1);
    }

    private Replicated<Till> start(Class<?> command, int member, int size) throws IOException {
        MemberList members = MemberList.of(addresses.subList(0, size)).self(addresses.get(member));
        return start(command, members, folder.resolve("m" + member));
    }

    private static Replicated<Till> start(Class<?> command, MemberList members, Path directory) throws IOException {
        return Replicated.builder(Till::new)
                .commands(command)
                .members(members)
                .directory(directory)
                .node(node -> node.requestTimeout(Duration.ofMinutes(1)))
                .start();
    }

    @Test
    void anUndoneCommandStaysUndoneAfterItsCorrection() throws Exception {
        try (Replicated<Till> till = start(Book.class, 0)) {
            assertThatThrownBy(till.execute(new Book(-5))::get).hasMessageContaining("undone");
            till.node().close();
        }
        try (Replicated<Till> till = start(Corrected.class, 0)) {
            assertThat(till.read(state -> state.cents).get()).isZero();
        }
    }

    /** Runs the first release in this folder and at this address, and exits without closing it. */
    public static void main(String[] args) throws Exception {
        start(Book.class, MemberList.of(List.of(args[1])).self(args[1]), Path.of(args[0]))
                .execute(new Book(5))
                .get();
        System.exit(0);
    }

    @Test
    void theNextReleaseDoesNotApplyTheCommandsOfAProcessThatHasExited() throws Exception {
        Path output = folder.resolve("output");
        Process first = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName(),
                        folder.resolve("m0").toString(),
                        addresses.get(0))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(first.waitFor()).as("%s", Files.readString(output)).isZero();
        } finally {
            first.destroyForcibly();
        }
        try (Replicated<Till> till = start(Corrected.class, 0)) {
            assertThat(till.read(state -> state.cents).get()).isEqualTo(5);
        }
    }

    @Test
    void aNewMemberDoesNotApplyTheCommandsOfThePreviousRelease() throws Exception {
        try (Replicated<Till> till = start(Book.class, 0)) {
            till.execute(new Book(5)).get();
        }
        try (Replicated<Till> first = start(Corrected.class, 0, 2);
                Replicated<Till> added = start(Corrected.class, 1)) {
            assertThat(added.execute(new Corrected(1)).get()).isEqualTo(7);
            assertThat(first.read(state -> state.cents).get()).isEqualTo(7);
        }
    }

    @Test
    void aReplayThatFailsOnAnAddedFieldStopsUntilThePreviousReleaseHasClosed() throws Exception {
        try (Replicated<Till> till = start(Book.class, 0)) {
            till.execute(new Book(0)).get();
            till.node().takeSnapshot().get();
            till.execute(new Book(5)).get();
            till.node().close();
        }
        try (Replicated<Till> till = start(Careless.class, 0)) {
            assertThatThrownBy(till.read(state -> state.cents)::get).hasStackTraceContaining("previous release");
        }
        for (Class<?> release : List.of(Book.class, Careless.class)) {
            try (Replicated<Till> till = start(release, 0)) {
                assertThat(till.read(state -> state.cents).get()).isEqualTo(5);
            }
        }
    }
}
