package io.jangada.core.scenario;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.harness.GroupListener;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.WriteBatch;
import java.util.ArrayList;
import java.util.List;

/** Writes the events of the nodes of a scenario to its transcript. */
final class EventLines implements GroupListener {
    private final Transcript transcript;

    EventLines(Transcript transcript) {
        this.transcript = transcript;
    }

    void change(CoreNode node, String text) {
        transcript.change("  " + node.id() + " " + text);
    }

    @Override
    public void arrived(Message message, boolean lost) {
        transcript.traffic(Text.message(message) + (lost ? "  (lost)" : ""));
    }

    @Override
    public void stepped(CoreNode node, RaftStatus before, Effects effects) {
        RaftStatus after = node.status();
        if (!Text.role(before).equals(Text.role(after))) {
            change(node, "is " + Text.role(after));
        }
        SnapshotMeta install = effects.install();
        if (install != null) {
            change(node, "installs snapshot " + install.index() + "@" + install.term());
        }
        progress(node, before.commitIndex(), after.commitIndex(), effects.applyTo());
        results(node, effects);
        MembershipAt membership = effects.membership();
        if (membership != null) {
            change(node, "uses the " + Text.membership(membership));
        }
        String stop = effects.stop();
        if (stop != null) {
            change(node, "stops: " + stop);
        }
    }

    private void progress(CoreNode node, long before, long commitIndex, long applyTo) {
        boolean commits = commitIndex > before;
        if (commits && commitIndex == applyTo) {
            change(node, "commits and applies " + applyTo);
            return;
        }
        if (commits) {
            change(node, "commits " + commitIndex);
        }
        if (applyTo > 0) {
            change(node, "applies " + applyTo);
        }
    }

    private void results(CoreNode node, Effects effects) {
        effects.appended()
                .forEach(a -> change(node, "#" + a.requestId() + " appended as " + a.index() + "@" + a.term()));
        effects.readReady()
                .forEach(r -> change(node, "#" + r.requestId() + " has read index " + r.index() + lease(node, r)));
        effects.refused()
                .forEach(r -> change(
                        node,
                        "#" + r.requestId() + " rejected: " + r.reason()
                                + (r.leader().isNone() ? "" : ", leader " + r.leader())));
        effects.changesRefused().forEach(r -> change(node, "#" + r.requestId() + " rejected: " + r.reason()));
        effects.transfersEnded().forEach(r -> change(node, "#" + r.requestId() + " transfer: " + r.outcome()));
    }

    private static String lease(CoreNode node, Effects.ReadReady read) {
        return read.validUntilNanos() == Effects.ReadReady.FOR_EVER
                ? ""
                : ", valid for " + (read.validUntilNanos() - node.now()) / 1_000_000 + " ms";
    }

    @Override
    public void synced(CoreNode node, WriteBatch write) {
        List<String> parts = new ArrayList<>();
        if (write.hardState() != null) {
            parts.add("term " + write.hardState().term() + " vote "
                    + write.hardState().votedFor());
        }
        if (write.base() != null) {
            parts.add((write.base().reset() ? "log reset to start after " : "log compacted up to ")
                    + write.base().index() + "@" + write.base().term());
        }
        if (write.truncates()) {
            parts.add("log truncated after " + write.truncateAfter());
        }
        if (!write.entries().isEmpty()) {
            parts.add(Text.entries(write.entries()));
        }
        if (write.promised() != null) {
            parts.add(Text.acknowledged(write.promised()));
        }
        switch (write.salvage()) {
            case KEEP -> {}
            case ADOPT ->
                parts.add("log continues with the intact entries up to "
                        + node.disk().lastIndex());
            case DROP -> parts.add("intact entries after the gap removed");
        }
        transcript.traffic("  " + node.id() + " disk: " + String.join("; ", parts));
    }

    @Override
    public void loaded(CoreNode node, Effects.Load load, List<Entry> entries) {
        transcript.traffic("  " + node.id() + " reads from disk for " + load.peer() + ": " + Text.entries(entries));
    }

    void disk(CoreNode node) {
        change(node, "disk: holds " + Text.entries(node.disk().entries()) + Text.losses(node.disk()));
    }
}
