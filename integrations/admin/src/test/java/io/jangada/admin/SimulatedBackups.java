package io.jangada.admin;

import static io.jangada.admin.SimulatedHost.GROUP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.error.RaftException;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Takes the backups of an {@link OperatorSimulation}, and judges the files that backups and rollbacks leave. */
final class SimulatedBackups implements AutoCloseable {
    /** The successful calls and the outcomes that the seeds must have. */
    enum Deed {
        BACKUP,
        OPEN_BACKUP,
        RESCUE_STATE,
        ROLL_BACK,
        ROLL_BACK_TO_ORIGIN_OF_ANOTHER_MEMBER,
        FOREIGN_BACKUP_REJECTED
    }

    /** The complete backups of the group. */
    final List<Path> taken = new ArrayList<>();

    private final SimulatedTime time;
    private final Path folder;
    private final Supplier<String> acknowledged;
    private int files;

    /** @param acknowledged returns the longest acknowledged history */
    SimulatedBackups(SimulatedTime time, Path folder, Supplier<String> acknowledged) {
        this.time = time;
        this.folder = folder;
        this.acknowledged = acknowledged;
        assertThat(folder.toFile().mkdir()).isTrue();
    }

    /** Takes a backup or rescues a state, at this host or through the operator. */
    void take(SimulatedHost host, GroupAdmin admin) {
        Deed deed = List.of(Deed.BACKUP, Deed.OPEN_BACKUP, Deed.RESCUE_STATE).get(time.random.nextInt(3));
        RaftNode<?> node = host.node().orElse(null);
        if (node == null) {
            return;
        }
        Path file = folder.resolve("backup-" + ++files);
        String before = deed == Deed.RESCUE_STATE ? host.store.history : acknowledged.get();
        try {
            switch (deed) {
                case BACKUP -> assertThat(node.backup(file).index()).isPositive();
                case OPEN_BACKUP -> admin.download(GROUP, file);
                default -> admin.rescue(GROUP, host.id, file);
            }
        } catch (IOException | RaftException | AdminException e) {
            time.note(deed + " at host " + host.id + " fails");
            assertThat(file).as("the file of a failed backup").doesNotExist();
            return;
        }
        String content = historyIn(file);
        time.note(deed + " at host " + host.id + " has " + content);
        time.deeds.add(deed);
        if (deed != Deed.RESCUE_STATE) {
            assertThat(content)
                    .as("a backup, against the acknowledged commands")
                    .startsWith(before);
            taken.add(file);
        } else if (host.node().filter(node::equals).isPresent()) {
            assertThat(content)
                    .as("a rescued state, against the applied commands")
                    .startsWith(before);
        }
    }

    static String historyIn(Path backup) {
        try (InputStream in = Files.newInputStream(backup)) {
            PortableSnapshot.open(in);
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the states that leaders have saved before a rollback. */
    List<String> replacedStates() {
        return list().stream()
                .filter(file -> file.toString().endsWith(".backup"))
                .map(SimulatedBackups::historyIn)
                .toList();
    }

    private List<Path> list() {
        try (Stream<Path> all = Files.list(folder)) {
            return all.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        list().forEach(file -> assertThat(file.toFile().delete()).isTrue());
        assertThat(folder.toFile().delete()).isTrue();
    }
}
