package io.jangada.session;

import io.jangada.api.error.RaftException;
import io.jangada.api.internal.GroupErrors;
import java.util.concurrent.CompletableFuture;

/** The command that opens a session. */
final class Opening<R> extends PendingCommand<R> {
    private final CompletableFuture<Session<R>> result = new CompletableFuture<>();
    final CommandSender<R> sender;
    final SessionOptions options;
    final SessionClock clock;

    Opening(CommandSender<R> sender, SessionOptions options, SessionClock clock) {
        this.sender = sender;
        this.options = options;
        this.clock = clock;
    }

    @Override
    byte[] encoded() {
        return SessionCommand.open(clock.epochMillis());
    }

    @Override
    void replied(SessionReply<R> reply, boolean earlierEffect) {
        if (reply instanceof SessionReply.Opened<R> opened) {
            Session<R> session = new Session<>(this, opened);
            session.keepAliveLater(session.keepAliveNanos);
            result.complete(session);
        } else {
            result.completeExceptionally(GroupErrors.named(sender.group, Session.unexpected(reply)));
        }
    }

    @Override
    void failed(RaftException why) {
        result.completeExceptionally(why);
    }

    CompletableFuture<Session<R>> start() {
        sender.start(this);
        CompletableFuture<Session<R>> guarded = sender.newFuture();
        result.whenComplete((session, failure) -> {
            if (failure == null) {
                guarded.complete(session);
            } else {
                guarded.completeExceptionally(failure);
            }
        });
        return guarded;
    }
}
