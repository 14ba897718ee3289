package io.jangada.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.api.StateSnapshot;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.LogPosition;
import io.jangada.rig.RealRig;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder that has a group accepts only the backup from which that group has started. */
@Timeout(120)
class LaterStartWithBackupTest {
    @RegisterExtension
    final RealRig rig = RealRig.local();

    /** In release 0.6.0, {@code writeWith} writes index 1 and term 1. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAnOldFolderThatBeganAtIndexOneAcceptsAnotherPosition(boolean listed) throws IOException {
        orderAfter(new LogPosition(1, 1), listed);
        assertRefused(() -> orderAfter(new LogPosition(70, 7), listed));
        eraseOrigin();
        assertThat(orderAfter(new LogPosition(70, 7), listed).split(" ")).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "true,true"})
    void theFirstBackupStaysAcceptedAfterSnapshots(boolean listed, boolean oldFolder) throws IOException {
        LogPosition first = new LogPosition(70, 7);
        orderAfter(first, listed);
        runWithoutBackup(listed, true);
        if (oldFolder) {
            eraseOrigin();
        }
        assertThat(orderAfter(first, listed).split(" ")).hasSize(4);
        assertRefused(() -> orderAfter(new LogPosition(71, 7), listed));
    }

    @ParameterizedTest
    @CsvSource({"false,true,false", "true,true,false", "true,false,false", "true,false,true"})
    void aGroupThatBeganEmptyAcceptsNoBackup(boolean listed, boolean snapshot, boolean oldFolder) throws IOException {
        runWithoutBackup(listed, snapshot);
        if (oldFolder) {
            eraseOrigin();
        }
        assertRefused(() -> orderAfter(new LogPosition(1, 1), listed));
        assertThat(runWithoutBackup(listed, false).split(" ")).hasSize(2);
    }

    @Test
    void anOldFolderRefusesABackupOfItsOwnGroup() throws IOException {
        runWithoutBackup(true, true);
        eraseOrigin();
        assertRefused(() -> rig.start(builder(true).initialState(rig.path("own"))));
    }

    private static void assertRefused(ThrowingCallable start) {
        assertThatThrownBy(start).isInstanceOf(IOException.class).hasMessageContaining("remove initialState");
    }

    /** Releases up to 0.7.0 do not write this file. */
    private void eraseOrigin() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(rig.path("n1"), "ORIGIN-*")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    private Jangada<String> builder(boolean listed) {
        NumberedOrders orders = new NumberedOrders(false);
        return (listed ? rig.listed(1, MemberList.of(rig.addresses(1)), orders) : rig.node(1, orders))
                .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(0))
                .retainedSnapshots(1);
    }

    /** Returns all orders after a further one. A snapshot is also exported to the file {@code own}. */
    private String runWithoutBackup(boolean listed, boolean snapshot) throws IOException {
        try (RaftNode<String> node = builder(listed).start()) {
            String orders = node.propose(new byte[1]).join();
            if (snapshot) {
                try (InputStream in = node.openBackup().join()) {
                    Files.copy(in, rig.path("own"));
                }
            }
            return orders;
        }
    }

    /** Starts a node from a backup at this position. Returns all orders after a further one. */
    private String orderAfter(LogPosition position, boolean listed) throws IOException {
        Path backup = rig.path("backup");
        PortableSnapshot.write(StateSnapshot.of("1".getBytes(UTF_8)), position, backup);
        try (RaftNode<String> node = builder(listed).initialState(backup).start()) {
            return node.propose(new byte[1]).join();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRaisedCopyNeedsAnEmptyFolder(boolean listed) throws IOException {
        orderAfter(new LogPosition(70, 7), listed);
        assertRefused(() -> orderAfter(new LogPosition(1_000_000_070, 7), listed));
        if (!listed) {
            // With a list, only the first snapshot shows the origin, and the epoch has replaced it.
            eraseOrigin();
            assertRefused(() -> orderAfter(new LogPosition(1_000_000_070, 7), listed));
        }
        assertThat(orderAfter(new LogPosition(70, 7), listed).split(" ")).hasSize(3);
    }
}
