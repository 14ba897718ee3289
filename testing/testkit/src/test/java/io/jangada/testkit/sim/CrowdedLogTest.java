package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.core.model.HardState;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.seeds.Seeds;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SharedLog;
import io.jangada.storage.SharedLogView;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import io.jangada.testkit.sim.store.DiskDamager;
import io.jangada.testkit.sim.store.SharedLogTables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Damages a shared log with 90 groups as the simulator does. All groups write, so the rows of some are missing in the
 * latest tables.
 */
class CrowdedLogTest {
    private static final int GROUPS = 90;
    private static final int STARTS = 12;
    private static final int SEEDS = Integer.getInteger("sim.count", Seeds.count(10));

    @Test
    void eachGroupKeepsItsTermIfOneCompleteTableSurvives() throws IOException {
        int withPartialTables = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            withPartialTables += run(seed);
        }
        assertThat(withPartialTables).isGreaterThan(SEEDS * STARTS / 2);
    }

    /** Returns how often the damaged log had tables that are not complete. */
    private static int run(long seed) throws IOException {
        SimRandom chance = new SimRandom(seed);
        DiskDecay decay = DiskDecay.draw(chance, false);
        LogOptions options = LogOptions.DEFAULT.withSegmentBytes(64 << 10).deterministic(seed);
        SimDisk disk = new SimDisk("log of seed " + seed);
        long[] terms = new long[GROUPS];
        int withPartialTables = 0;
        for (int start = 0; start < STARTS; start++) {
            SharedLog log = SharedLog.open(disk, new LogIdentity(new ClusterId(1), NodeId.of(1)), options);
            assertThat(log.groups()).as("seed %d", seed).hasSize(start == 0 ? 0 : GROUPS);
            List<SharedLogView> views = new ArrayList<>();
            for (int group = 0; group < GROUPS; group++) {
                views.add(log.open(new GroupId(group + 1L), new SimDisk("group")));
                assertThat(views.get(group).recovered().hardState().term())
                        .as("seed %d, start %d, group %d", seed, start, group + 1)
                        .isEqualTo(terms[group]);
            }
            for (long syncs = chance.between(1, 20); syncs > 0; syncs--) {
                raiseTerms(views, terms, chance);
            }
            disk.crash(Survival.NOTHING);
            withPartialTables += SharedLogTables.continuedByLatest(disk, chance).isEmpty() ? 0 : 1;
            new DiskDamager(disk, chance, decay, false).damage(false);
        }
        return withPartialTables;
    }

    /** Raises the terms of some groups with one sync. */
    private static void raiseTerms(List<SharedLogView> views, long[] terms, SimRandom chance) throws IOException {
        List<SharedLogView> written = new ArrayList<>();
        for (long writes = chance.between(1, 40); writes > 0; writes--) {
            int group = chance.below(GROUPS);
            terms[group]++;
            HardState state = new HardState(terms[group], NodeId.NONE);
            views.get(group).write(new WriteBatch(terms[group], state, WriteBatch.KEEP_ALL, List.of()));
            written.add(views.get(group));
        }
        for (SharedLogView view : written) {
            view.sync();
        }
    }
}
