package io.jangada.core.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes memberships and membership changes for log entries, snapshots and messages
 * ({@code docs/internals/formats/log.md}). The first byte is the format version. The decoding methods throw
 * {@link IllegalArgumentException} with the reason if the bytes are invalid.
 */
public final class MembershipCodec {
    private static final int VERSION = 1;
    /** A membership with the identity of its group at the end. */
    private static final int WITH_IDENTITY = 2;

    private static final int ADD_LEARNER = 1;
    private static final int ADD_VOTER = 2;
    private static final int REPLACE = 3;
    private static final int PROMOTE = 4;
    private static final int DEMOTE = 5;
    private static final int REMOVE = 6;
    private static final int DESCRIBE = 7;

    /**
     * Thousands of groups on a host have equal memberships, and read them for each message. One instance for all stays
     * in the cache of the processor. The elements are immutable, so races are harmless.
     */
    private static final @Nullable Decoded[] RECENT = new Decoded[509];

    private static final int MAX_SHARED_BYTES = 1_024;

    private MembershipCodec() {}

    public static byte[] encode(Membership membership) {
        boolean identified = membership.identity() != 0;
        PayloadWriter out = new PayloadWriter().u8(identified ? WITH_IDENTITY : VERSION);
        nodes(out, membership.voters());
        nodes(out, membership.learners());
        nodes(out, membership.outgoing());
        out.u16(membership.promotions().size());
        for (Map.Entry<NodeId, NodeId> promotion : membership.promotions().entrySet()) {
            out.node(promotion.getKey()).node(promotion.getValue());
        }
        out.u16(membership.info().size());
        for (Map.Entry<NodeId, MemberInfo> known : membership.info().entrySet()) {
            out.node(known.getKey());
            info(out, known.getValue());
        }
        if (identified) {
            out.u64(membership.identity());
        }
        return out.toBytes();
    }

    public static Membership decode(byte[] bytes) {
        int slot = Math.floorMod(Arrays.hashCode(bytes), RECENT.length);
        Decoded known = RECENT[slot];
        if (known != null && Arrays.equals(known.bytes, bytes)) {
            return known.membership;
        }
        Membership membership = read(bytes);
        if (bytes.length <= MAX_SHARED_BYTES) {
            RECENT[slot] = new Decoded(bytes.clone(), membership);
        }
        return membership;
    }

    private static final class Decoded {
        final byte[] bytes;
        final Membership membership;

        Decoded(byte[] bytes, Membership membership) {
            this.bytes = bytes;
            this.membership = membership;
        }
    }

    private static Membership read(byte[] bytes) {
        PayloadReader in = new PayloadReader(bytes, "a membership");
        int version = version(in, "membership", WITH_IDENTITY);
        List<NodeId> voters = nodes(in);
        List<NodeId> learners = nodes(in);
        List<NodeId> outgoing = nodes(in);
        SortedMap<NodeId, NodeId> promotions = new TreeMap<>();
        for (int left = in.u16(); left > 0; left--) {
            promotions.put(in.node(), in.node());
        }
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>();
        for (int left = in.u16(); left > 0; left--) {
            info.put(in.node(), info(in));
        }
        long identity = version == WITH_IDENTITY ? in.u64() : 0;
        in.expectEnd();
        return new Membership(voters, learners, outgoing, promotions, info, identity);
    }

    public static byte[] encode(MembershipChange change) {
        PayloadWriter out =
                new PayloadWriter().u8(VERSION).u64(change.expectedIndex()).u8(change.force() ? 1 : 0);
        out.u16(change.steps().size());
        for (MembershipStep step : change.steps()) {
            encode(out, step);
        }
        return out.toBytes();
    }

    private static void encode(PayloadWriter out, MembershipStep step) {
        if (step instanceof MembershipStep.AddLearner add) {
            info(out.u8(ADD_LEARNER).node(step.node()), add.info());
        } else if (step instanceof MembershipStep.AddVoter add) {
            info(out.u8(ADD_VOTER).node(step.node()), add.info());
        } else if (step instanceof MembershipStep.Replace replace) {
            info(out.u8(REPLACE).node(step.node()), replace.info());
            out.node(replace.leaving());
        } else if (step instanceof MembershipStep.Promote) {
            out.u8(PROMOTE).node(step.node());
        } else if (step instanceof MembershipStep.Demote) {
            out.u8(DEMOTE).node(step.node());
        } else if (step instanceof MembershipStep.Remove) {
            out.u8(REMOVE).node(step.node());
        } else if (step instanceof MembershipStep.Describe describe) {
            info(out.u8(DESCRIBE).node(step.node()), describe.info());
        }
    }

    public static MembershipChange decodeChange(byte[] bytes) {
        PayloadReader in = new PayloadReader(bytes, "a membership change");
        version(in, "membership change", VERSION);
        long expectedIndex = in.u64();
        boolean force = in.u8() != 0;
        List<MembershipStep> steps = new ArrayList<>();
        for (int left = in.u16(); left > 0; left--) {
            steps.add(step(in));
        }
        in.expectEnd();
        return new MembershipChange(steps, expectedIndex, force);
    }

    private static MembershipStep step(PayloadReader in) {
        int code = in.u8();
        NodeId node = NodeId.of(in.u64());
        return switch (code) {
            case ADD_LEARNER -> new MembershipStep.AddLearner(node, info(in));
            case ADD_VOTER -> new MembershipStep.AddVoter(node, info(in));
            case REPLACE -> new MembershipStep.Replace(node, info(in), in.node());
            case PROMOTE -> new MembershipStep.Promote(node);
            case DEMOTE -> new MembershipStep.Demote(node);
            case REMOVE -> new MembershipStep.Remove(node);
            case DESCRIBE -> new MembershipStep.Describe(node, info(in));
            default -> throw new IllegalArgumentException("unknown step " + code + " in a membership change");
        };
    }

    private static int version(PayloadReader in, String what, int latest) {
        int version = in.u8();
        if (version < VERSION || version > latest) {
            throw new IllegalArgumentException(
                    what + " has format " + version + "; this version of Jangada reads formats up to " + latest);
        }
        return version;
    }

    private static void nodes(PayloadWriter out, List<NodeId> nodes) {
        out.u16(nodes.size());
        nodes.forEach(out::node);
    }

    private static List<NodeId> nodes(PayloadReader in) {
        List<NodeId> nodes = new ArrayList<>();
        for (int left = in.u16(); left > 0; left--) {
            nodes.add(in.node());
        }
        return nodes;
    }

    private static void info(PayloadWriter out, MemberInfo info) {
        out.text(info.address()).u32(info.priority()).u64(info.incarnation());
    }

    private static MemberInfo info(PayloadReader in) {
        return new MemberInfo(in.text(), in.u32(), in.u64());
    }
}
