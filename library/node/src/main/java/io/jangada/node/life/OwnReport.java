package io.jangada.node.life;

import io.jangada.core.RaftStatus;
import io.jangada.core.membership.Lineage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.protocol.Raft;
import io.jangada.node.bootstrap.InstanceReport;
import io.jangada.node.bootstrap.InstanceSettings;
import io.jangada.node.bootstrap.InstanceSetup;

/** The report that this instance gives to other instances. Only for the thread of the loop. */
public final class OwnReport {

    private final InstanceSetup setup;
    private final Raft raft;
    private final long incarnation;
    private final long run;
    private InstanceSettings settings;
    private MembershipAt request = InstanceReport.NO_REQUEST;

    /** @param run differs between the runs of a node */
    public OwnReport(InstanceSetup setup, Raft raft, long incarnation, long run) {
        this.setup = setup;
        this.raft = raft;
        this.incarnation = incarnation;
        this.run = run;
        this.settings = setup.settings();
        spellAsIn(current());
    }

    InstanceSetup setup() {
        return setup;
    }

    /** Adopts the spelling of the addresses in a report. */
    void spellAsIn(InstanceReport report) {
        settings = settings.spelledAsIn(report);
    }

    /** Sets the membership in which this instance asks the leader for a change. */
    void request(MembershipAt basis) {
        request = basis;
    }

    InstanceReport current() {
        RaftStatus status = raft.status();
        // A log that damage has emptied is not new.
        long lastIndex = Math.max(status.lastIndex(), status.damage().isNone() ? 0 : 1);
        Lineage log = Lineage.of(raft::membershipAt, status.snapshotIndex(), status.commitIndex(), lastIndex);
        Membership members = InstanceReport.withAddresses(
                log.members(), (node, text) -> setup.reader().apply(text));
        return new InstanceReport(
                settings,
                status.self(),
                incarnation,
                new Lineage(log.stage(), new MembershipAt(log.latest().index(), members)),
                status.leader(),
                status.term(),
                status.commitIndex(),
                lastIndex,
                request,
                run,
                !setup.recovery().isEmpty(),
                raft.termAt(status.lastIndex()));
    }
}
