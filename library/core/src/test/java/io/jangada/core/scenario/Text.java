package io.jangada.core.scenario;

import io.jangada.core.RaftStatus;
import io.jangada.core.harness.LogImage;
import io.jangada.core.message.Message;
import io.jangada.core.model.Damage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.Salvage;
import io.jangada.core.trace.MessageText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** The text of entries, memberships and node states in a transcript. */
public final class Text {
    private static final int MAX_ENTRIES = 6;

    private Text() {}

    static String command(byte[] payload) {
        String text = new String(payload, StandardCharsets.UTF_8);
        return text.length() <= 12 ? "\"" + text + "\"" : "(" + payload.length + " B)";
    }

    static String entry(Entry entry) {
        String at = entry.index() + "@" + entry.term() + " ";
        return at
                + switch (entry.type()) {
                    case NO_OP -> "no-op";
                    case UPGRADE -> "upgrade";
                    case COMMAND -> command(entry.payload());
                    case RESTORE -> RestoreEntries.isPiece(entry) ? "piece" : "decision";
                    case MEMBERSHIP -> "{" + membership(MembershipCodec.decode(entry.payload())) + "}";
                };
    }

    static String entries(List<Entry> entries) {
        if (entries.isEmpty()) {
            return "no entries";
        }
        boolean plain = entries.stream().noneMatch(entry -> entry.type() == EntryType.MEMBERSHIP);
        if (plain && entries.size() > MAX_ENTRIES) {
            Entry first = entries.get(0);
            Entry last = entries.get(entries.size() - 1);
            return first.index() + "@" + first.term() + " .. " + last.index() + "@" + last.term() + " ("
                    + entries.size() + " entries)";
        }
        return String.join(", ", entries.stream().map(Text::entry).toList());
    }

    public static String message(Message message) {
        return message.from() + "->" + message.to() + " " + MessageText.of(message, new Contents());
    }

    private static final class Contents implements MessageText.Payloads {
        @Override
        public String entries(List<Entry> entries) {
            return Text.entries(entries);
        }

        @Override
        public String command(byte[] command) {
            return Text.command(command);
        }

        @Override
        public String change(MembershipChange change) {
            return ChangeText.text(change);
        }
    }

    static String position(LogPosition position) {
        return position.index() + "@" + position.term();
    }

    /** Describes the damaged log of a running node, after a comma; empty if it is intact. */
    static String damage(Damage damage) {
        if (damage.isNone()) {
            return "";
        }
        return (damage.hasGap() ? ", lacks " + damage.firstMissing() + ".." + damage.lastMissing() : "") + ", "
                + acknowledged(damage.promised());
    }

    /** Describes the end of the lost entries that a node may have acknowledged. */
    static String acknowledged(Promised promised) {
        if (promised.isNothing()) {
            return "log repaired";
        }
        String possible = position(promised.possible());
        if (promised.certain().index() == 0) {
            return "unfinished write up to " + possible;
        }
        boolean same = promised.certain().equals(promised.possible());
        return "acknowledged up to " + position(promised.certain()) + (same ? "" : ", perhaps up to " + possible);
    }

    /** Describes the damage of a disk, after a comma; empty if it is intact. */
    static String losses(LogImage disk) {
        LogState state = disk.state();
        StringBuilder text = new StringBuilder();
        if (!state.promised().isNothing()) {
            text.append(", ").append(acknowledged(state.promised()));
        }
        for (Salvage part : state.salvage()) {
            text.append(", intact ").append(part.firstIndex()).append("..").append(part.lastIndex());
        }
        return text.toString();
    }

    static String nodes(Collection<NodeId> nodes) {
        return String.join(" ", nodes.stream().map(NodeId::toString).toList());
    }

    static String membership(Membership membership) {
        if (membership.isNone()) {
            return "none";
        }
        List<String> parts = new ArrayList<>();
        parts.add("voters " + nodes(membership.voters()));
        if (membership.isJoint()) {
            parts.add("outgoing " + nodes(membership.outgoing()));
        }
        if (!membership.learners().isEmpty()) {
            parts.add("learners " + nodes(membership.learners()));
        }
        membership
                .promotions()
                .forEach((learner, leaving) ->
                        parts.add("promotes " + learner + (leaving.isNone() ? "" : " to replace " + leaving)));
        membership.info().forEach((node, info) -> {
            String known = (info.address().isEmpty() ? "" : " at " + info.address())
                    + (info.priority() == 0 ? "" : " priority " + info.priority())
                    + (info.incarnation() == 0 ? "" : " incarnation " + info.incarnation());
            if (!known.isEmpty()) {
                parts.add(node + known);
            }
        });
        return String.join("; ", parts);
    }

    static String membership(MembershipAt at) {
        return "membership at " + at.index() + ": " + membership(at.membership());
    }

    static String role(RaftStatus status) {
        String name = status.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
        String whom = status.leader().isNone() || status.leads() ? "" : " of " + status.leader();
        return name + whom + " in term " + status.term();
    }
}
