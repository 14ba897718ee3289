package io.jangada.core.role;

import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import java.util.List;

/** The rule that a group gets its first witness only when its members have {@link PeerFeature#WITNESSES}. */
final class FirstWitness {
    private FirstWitness() {}

    /** Returns whether a change adds the first witness, although one of these peers may be unable to read that. */
    static boolean isTooEarly(Context context, MembershipChange change, List<NodeId> peers) {
        Membership current = context.membership();
        boolean addsFirst = false;
        for (MembershipStep step : change.steps()) {
            addsFirst |= addsWitness(step);
        }
        for (MemberInfo info : current.info().values()) {
            addsFirst &= !info.isWitness();
        }
        if (!addsFirst) {
            return false;
        }
        ReportedFeatures features = context.features();
        // A group gets its identity only when all members can read it, and those versions also read witnesses.
        boolean assumed = current.identity() != 0 || !features.isReported(PeerFeature.WITNESSES);
        for (NodeId peer : peers) {
            boolean reads = (assumed || removes(change, peer))
                    ? !features.lacks(peer, PeerFeature.WITNESSES)
                    : features.has(peer, PeerFeature.WITNESSES);
            if (!reads) {
                return true;
            }
        }
        return false;
    }

    private static boolean removes(MembershipChange change, NodeId node) {
        for (MembershipStep step : change.steps()) {
            if (step.equals(new MembershipStep.Remove(node))
                    || (step instanceof MembershipStep.Replace replace
                            && replace.leaving().equals(node))) {
                return true;
            }
        }
        return false;
    }

    private static boolean addsWitness(MembershipStep step) {
        return (step instanceof MembershipStep.AddVoter voter && voter.info().isWitness())
                || (step instanceof MembershipStep.AddLearner learner
                        && learner.info().isWitness())
                || (step instanceof MembershipStep.Replace replace
                        && replace.info().isWitness());
    }
}
