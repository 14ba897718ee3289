package io.jangada.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateSnapshot;
import io.jangada.seeds.Seeds;
import io.jangada.storage.PortableSnapshot;
import io.jangada.testkit.virtual.VirtualNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs seeds of the {@link OperatorSimulation}. */
final class HostOperatorsTest {
    private final Path backups;
    private final Set<SimulatedBackups.Deed> deeds = EnumSet.noneOf(SimulatedBackups.Deed.class);

    HostOperatorsTest(@TempDir Path backups) throws IOException {
        this.backups = backups;
        String earlier = OperatorSimulation.UNRELATED;
        PortableSnapshot.write(StateSnapshot.of(earlier.getBytes(UTF_8)), backups.resolve(earlier));
        for (String state : OperatorSimulation.BACKUPS) {
            PortableSnapshot.write(StateSnapshot.of(state.getBytes(UTF_8)), backups.resolve(state));
        }
    }

    @Test
    void aSeedAlwaysGivesTheSameRun() {
        for (long seed = 1; seed <= Seeds.count(5); seed++) {
            assertThat(OperatorSimulation.run(seed, backups).trace)
                    .isEqualTo(OperatorSimulation.run(seed, backups).trace);
        }
    }

    @Test
    void oneIdHasOneHistory() {
        assertThat(run(1, Seeds.count(150))).as("lost and repeated messages").isTrue();
        if (!Seeds.isSample()) {
            assertThat(deeds).containsExactly(SimulatedBackups.Deed.values());
        }
    }

    @Test
    @Tag("long")
    void oneIdHasOneHistoryWithFreshSeeds() {
        run(
                Long.getLong("sim.from", new Random().nextLong(1L << 48)),
                Integer.getInteger("sim.count", Seeds.count(10_000)));
    }

    /** Returns whether a seed has lost and repeated messages. */
    private boolean run(long first, int count) {
        boolean lostAndRepeated = false;
        for (long seed = first; seed < first + count; seed++) {
            SimulatedTime time = OperatorSimulation.run(seed, backups);
            deeds.addAll(time.deeds);
            VirtualNetwork network = time.network;
            lostAndRepeated |= network.lost() > 0 && network.repeated() > 0;
        }
        return lostAndRepeated;
    }
}
