package io.jangada.objects;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.remote.RemoteHandler;
import io.jangada.session.SessionReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Executes the commands and queries of remote clients on a member. */
record ObjectHandler<S>(ObjectMember<S> member, ObjectModel<S> model) implements RemoteHandler<byte[]> {
    @Override
    public CompletableFuture<SessionReply<byte[]>> propose(byte[] command, Duration timeout) {
        if (!RequestCodec.convertForLog(command)) {
            return CompletableFuture.failedFuture(new CommandRejectedException(
                    "The bytes are no Command. Send it with a ReplicatedClient of release 0.8.0 or later", null));
        }
        return member.propose(command, timeout);
    }

    @Override
    public CompletableFuture<byte[]> read(ReadLevel level, byte[] query, Runnable started) {
        return member.query(level, query.length, true, call -> {
            started.run();
            return model.query(query, call);
        });
    }
}
