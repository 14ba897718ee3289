package io.jangada.testkit.sim;

import io.jangada.api.GroupId;
import io.jangada.testkit.disk.Faults;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;

/** The folders of a simulated host, except that of the checked group. They survive restarts. */
final class HostDisks {
    private final Map<GroupId, SimDisk> folders = new LinkedHashMap<>();
    private final Faults powerSupply = (operation, number, file) -> {
        if (!hasPower()) {
            Faults.powerFailureAfter(number - 1).before(operation, number, file);
        }
    };
    private final SimDisk catalog = newFolder("catalog");
    private long operationsLeft = Long.MAX_VALUE;

    private SimDisk newFolder(String name) {
        SimDisk folder = new SimDisk(name);
        folder.setFaults(powerSupply);
        return folder;
    }

    private boolean hasPower() {
        return operationsLeft-- > 0;
    }

    SimDisk catalog() {
        return catalog;
    }

    SimDisk open(GroupId group) {
        return folders.computeIfAbsent(group, key -> newFolder("group " + group));
    }

    boolean has(GroupId group) {
        return folders.containsKey(group);
    }

    void delete(GroupId group) throws IOException {
        if (!hasPower()) {
            throw new IOException("Cannot delete the folder of group " + group + ": the power has failed");
        }
        folders.remove(group);
    }

    /** Lets all operations fail after this number of further ones, as before a power failure. */
    void failAfter(long operations) {
        operationsLeft = operations;
    }

    /** Ends the process. After a power failure, a random part of the unsynced changes is lost. */
    void stop(boolean powerFailure, SimRandom chance) {
        Survival survival = Survival.random(new Random(chance.next()));
        stop(catalog, powerFailure, survival);
        folders.values().forEach(folder -> stop(folder, powerFailure, survival));
        operationsLeft = Long.MAX_VALUE;
    }

    private static void stop(SimDisk folder, boolean powerFailure, Survival survival) {
        if (powerFailure) {
            folder.crash(survival);
        } else {
            folder.kill();
        }
    }
}
