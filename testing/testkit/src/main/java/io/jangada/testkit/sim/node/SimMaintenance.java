package io.jangada.testkit.sim.node;

import io.jangada.api.ClusterId;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.RaftNode;
import io.jangada.api.RuntimeSettings;
import io.jangada.api.error.NodeClosedException;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.PortableSnapshot;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.Machine;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The calls with which an application manages one node: it inspects, reconfigures and closes it, and makes backups. */
final class SimMaintenance {
    private static final String RESULTS = "CallResults";
    private static final String SETTINGS = "Reconfiguration";
    private static final String CLOSE = "ClosePromises";
    private static final LogOptions BACKUP_LOG = LogOptions.DEFAULT
            .withSegmentBytes(16 << 10)
            .withWriteBufferBytes(4 << 10)
            .deterministic(1);

    private final SimWorld world;
    private final SimRandom chance;

    SimMaintenance(SimWorld world) {
        this.world = world;
        this.chance = world.chance().fork("maintenance");
    }

    /** Checks what a node reports about the other members. */
    void inspect(ObservedProcess process) {
        if (process.host().isInTurn()) {
            return; // The reports of a turn are complete only at its end.
        }
        RaftNode<Long> node = process.client();
        RaftStatus status = node.status().raft();
        List<PeerProgress> progress = node.progress();
        boolean possible = progress.stream()
                .allMatch(peer -> !peer.node().equals(status.self()) && peer.matchIndex() <= status.lastIndex());
        if (!possible || (!status.leads() && !progress.isEmpty())) {
            process.report(RESULTS, "reports the progress " + progress + " with the status " + status);
        }
        Optional<Duration> contact = node.sinceLeaderContact();
        // The clock of the node can be too fast, and its drift comes in steps.
        long mostNanos = status.leads() ? 0 : process.ageNanos() * 11 / 10 + 1_000_000;
        if (!contact.map(age -> age.toNanos() <= mostNanos)
                .orElse(status.leader().isNone())) {
            process.report(RESULTS, "reports the contact " + contact + " with the status " + status);
        }
        world.stats().deed(Deed.NODE_INSPECTED);
    }

    /** Changes settings. A valid change must apply, and an unsafe one must change nothing. */
    void reconfigure(ObservedProcess process) {
        RuntimeSettings before = process.expectedSettings();
        RuntimeSettings next = drawSettings(process.machine(), before);
        boolean changesLease = process.machine().config().options().leaseReads()
                && next.timing().electionTimeoutMinNanos() != before.timing().electionTimeoutMinNanos();
        boolean unsafe = changesLease
                || next.snapshotLimits().maxChunkBytes()
                        > process.machine().config().snapshots().maxChunkBytes();
        process.trace("reconfigure " + next);
        try {
            process.client().reconfigure(current -> next);
            process.expectSettings(next);
            world.stats().deed(Deed.RECONFIGURED);
            if (unsafe) {
                process.report(SETTINGS, "accepts the unsafe change from " + before + " to " + next);
            }
        } catch (IllegalArgumentException e) {
            world.stats().deed(Deed.RECONFIGURATION_REJECTED);
            boolean hostsTiming =
                    world.plan().has(Activity.HOSTS) && !next.timing().equals(before.timing());
            if (!unsafe && !hostsTiming) {
                process.report(SETTINGS, "rejects a valid change: " + e.getMessage());
            }
        }
        RuntimeSettings actual = process.client().settings();
        if (!actual.equals(process.expectedSettings())) {
            process.report(SETTINGS, "has " + actual + " instead of " + process.expectedSettings());
        }
    }

    /** Returns settings close to those of the plan, on which the time limits of the simulation depend. */
    private RuntimeSettings drawSettings(Machine machine, RuntimeSettings before) {
        Timing timing = machine.config().timing();
        RuntimeSettings next = before.withRequestTimeout(
                Duration.ofNanos(timing.electionTimeoutMaxNanos() * chance.between(10, 40) / 10));
        // Two timings fit together only if each heartbeat interval is at most half of each election timeout.
        if (chance.chance(0.5) && timing.electionTimeoutMinNanos() >= 4 * timing.heartbeatIntervalNanos()) {
            long percent = chance.chance(0.5) ? 100 : chance.between(80, 120);
            next = next.withTiming(new Timing(
                    timing.heartbeatIntervalNanos() / 100 * chance.between(80, 120),
                    timing.electionTimeoutMinNanos() * percent / 100,
                    timing.electionTimeoutMaxNanos() * chance.between(percent, 120) / 100 + 1));
        }
        if (machine.snapshotEntries() > 0 && chance.chance(0.5)) {
            SnapshotLimits limits = machine.config().snapshots();
            next = next.withSnapshotEntries(1 + machine.snapshotEntries() * chance.between(50, 200) / 100)
                    .withSnapshotBytes(chance.between(5_000, 100_000))
                    .withSnapshotInterval(Duration.ofNanos(timing.electionTimeoutMaxNanos() * chance.below(10)))
                    .withSnapshotLimits(new SnapshotLimits(
                            chance.below(50),
                            (int) Math.max(64, limits.maxChunkBytes() * chance.between(50, 110) / 100),
                            limits.bytesPerSecond() * chance.between(1, 3)));
        }
        return next;
    }

    /** Takes a snapshot, and a little later copies its export to an empty disk, which verifies its checksums. */
    void export(ObservedProcess process) {
        CompletableFuture<SnapshotMeta> taken = process.client().takeSnapshot();
        process.expectEnd("takeSnapshot", taken, null);
        long delayNanos = chance.exponential(world.plan().timing().heartbeatIntervalNanos());
        process.then(taken, (snapshot, failure) -> {
            if (snapshot != null) {
                world.scheduler()
                        .after(delayNanos, () -> SimApplication.ifSupported(process, any -> copy(process, snapshot)));
            }
        });
    }

    private void copy(ObservedProcess process, SnapshotMeta snapshot) {
        LogIdentity identity = new LogIdentity(new ClusterId(1), process.id());
        try (InputStream exported = PortableSnapshot.export(process.machine().snapshots(), snapshot);
                SegmentedLog log = SegmentedLog.open(new SimDisk("backup"), identity, BACKUP_LOG);
                SnapshotFiles store = SnapshotFiles.open(log, SnapshotOptions.DEFAULT.withChunkBytes(4 << 10))) {
            PortableSnapshot portable = PortableSnapshot.open(exported);
            SnapshotMeta stored = portable.storeIn(store, snapshot.index(), snapshot.term(), snapshot.membership());
            if (!portable.meta().equals(snapshot) || !stored.equals(snapshot)) {
                process.report(RESULTS, "exports " + portable.meta() + " instead of " + snapshot);
            }
            Optional<SnapshotMeta> latest = process.client().newestSnapshot();
            if (latest.isPresent() && latest.get().index() < snapshot.index()) {
                process.report(RESULTS, "reports the newest snapshot " + latest + ", but exports " + snapshot);
            }
            world.stats().deed(Deed.SNAPSHOT_EXPORTED);
        } catch (IOException e) {
            boolean newest = process.machine().snapshots().newest().equals(Optional.of(snapshot));
            if (newest && world.plan().decay().kinds().isEmpty()) {
                process.report(RESULTS, "cannot export its newest snapshot: " + e);
            }
        }
    }

    /** Closes a node. Its open calls must end, its listeners must learn of it, and it must reject further calls. */
    void close(ObservedProcess process) {
        process.trace("close");
        RaftNode<Long> node = process.client();
        node.close();
        world.stats().deed(Deed.NODE_CLOSED);
        CompletableFuture<Long> late = node.readBarrier();
        process.expectEnd("readBarrier after close", late, null);
        process.then(late, (index, failure) -> {
            if (!(failure instanceof NodeClosedException)) {
                process.report(CLOSE, "is closed, and ends a call with " + (index == null ? failure : index));
            }
        });
        Health health = node.status().health();
        if (health != Health.CLOSED || process.openCall() != null) {
            process.report(CLOSE, "is " + health + " after close; open call: " + process.openCall());
        }
        process.listeners().closed();
    }
}
