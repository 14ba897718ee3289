package io.jangada.verify.history;

import static io.jangada.verify.history.DrawnServer.SECOND;

import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;

/** A client of a draw that sends one call at a time, and lets the time pass until its response. */
abstract class SequentialClient extends ServiceClient {
    final DrawnServer.World world;

    SequentialClient(DrawnServer.World world) {
        super(world.cluster());
        this.world = world;
    }

    final <Q, A> Reply<A> await(KvMember member, MethodDescriptor<Q, A> method, Q request) {
        List<Reply<A>> replies = new ArrayList<>();
        call(member, SimCall.ROOT, 10 * SECOND, method, request, replies::add);
        while (replies.isEmpty()) {
            world.network().runFor(SECOND / 100);
        }
        return replies.getFirst();
    }
}
