package io.jangada.testkit.sim;

import io.jangada.testkit.sim.store.DiskDamager;
import java.util.EnumSet;
import java.util.Set;

/**
 * The damage to the disks of a simulation.
 *
 * @param kinds the kinds of damage
 * @param restartProbability the probability that a disk is damaged when its node restarts
 * @param sectorProbability the probability that a sector of a damaged disk is affected
 * @param spoiledProbability the probability that a power failure corrupts sectors that were being written
 */
public record DiskDecay(
        Set<Harm> kinds, double restartProbability, double sectorProbability, double spoiledProbability) {
    /** No damage. */
    public static final DiskDecay NONE = new DiskDecay(Set.of(), 0, 0, 0);

    public DiskDecay {
        kinds = Set.copyOf(kinds);
    }

    /**
     * Draws the kinds and the extent of the damage: up to a tenth of all sectors.
     *
     * @param hasSnapshots whether the nodes take snapshots
     */
    static DiskDecay draw(SimRandom chance, boolean hasSnapshots) {
        Set<Harm> kinds = EnumSet.noneOf(Harm.class);
        while (kinds.isEmpty()) {
            for (Harm kind : DiskDamager.AT_REST) {
                if (chance.chance(0.5)) {
                    kinds.add(kind);
                }
            }
        }
        if (hasSnapshots && chance.fork("snapshots").chance(0.5)) {
            kinds.add(Harm.RUINED_SNAPSHOT);
        }
        return new DiskDecay(
                kinds,
                0.3 + 0.7 * chance.unit(),
                chance.chance(0.5) ? 0.02 * chance.unit() : 0.1 * chance.unit(),
                chance.chance(0.7) ? 0.8 + 0.2 * chance.unit() : 0);
    }
}
