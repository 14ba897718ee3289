package io.jangada.objects.contract;

import static io.jangada.rig.Outcomes.change;

import io.jangada.LocalNetwork;
import io.jangada.core.model.MembershipStep;
import io.jangada.objects.Replicated;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import java.io.IOException;
import java.time.Duration;

/** Starts the members of a replicated object without ports. */
final class ObjectInstances extends RealRig {
    ObjectInstances() {
        super(new LocalNetwork());
    }

    /** Member 1 starts as a group of one, and the others wait to be added. No busy machine causes an election. */
    <S> Replicated<S> start(int id, Replicated.Builder<S> builder) throws IOException {
        return builder.directory(path("member" + id))
                .options(options -> options.withDeadline(Duration.ofMinutes(1)))
                .node(node -> {
                    connect(node).self(id, address(id)).timing(StableLeader.PATIENT);
                    if (id > 1) {
                        node.join();
                    }
                })
                .start();
    }

    static void add(Replicated<?> member, MembershipStep step) throws Exception {
        member.node().readBarrier().get();
        change(member.node(), step);
    }
}
