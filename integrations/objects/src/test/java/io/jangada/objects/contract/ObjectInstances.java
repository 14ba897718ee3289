package io.jangada.objects.contract;

import io.jangada.LocalNetwork;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.objects.Replicated;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Starts the members of a replicated object without ports. */
final class ObjectInstances {
    private final LocalNetwork network = new LocalNetwork();
    private final Path folder;

    ObjectInstances(Path folder) {
        this.folder = folder;
    }

    static String address(int id) {
        return "127.0.0.1:" + (10_000 + id);
    }

    /** Member 1 starts as a group of one, and the others wait to be added. No busy machine causes an election. */
    <S> Replicated<S> start(int id, Replicated.Builder<S> builder) throws IOException {
        return builder.directory(folder.resolve("member" + id))
                .options(options -> options.withDeadline(Duration.ofMinutes(1)))
                .node(node -> {
                    node.self(id, address(id))
                            .network(network)
                            .timing(Timing.ofMillis(50, 30_000, 45_000))
                            .requestTimeout(Duration.ofMinutes(1));
                    if (id > 1) {
                        node.join();
                    }
                })
                .start();
    }

    static void add(Replicated<?> member, MembershipStep step) throws Exception {
        member.node().readBarrier().get();
        member.node()
                .changeMembership(MembershipChange.of(step), Duration.ofMinutes(1))
                .get();
    }
}
