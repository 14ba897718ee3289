package io.jangada.testkit.sim;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;

/** Drops the pre-vote requests of a member with the priority {@code NEVER_LEADS}, so that it never stands. */
final class SilentVoterTransport implements Transport {
    private final Transport real;
    private Membership membership = Membership.NONE;

    SilentVoterTransport(Transport real) {
        this.real = real;
    }

    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        real.register(group, receiver);
    }

    @Override
    public void send(GroupId group, Message message) {
        boolean silent = message instanceof PreVoteRequest
                && membership.infoOf(message.from()).priority() == MemberInfo.NEVER_LEADS
                && membership.voters().stream()
                        .anyMatch(voter -> membership.infoOf(voter).priority() >= 0);
        if (!silent) {
            real.send(group, message);
        }
    }

    @Override
    public void members(GroupId group, Membership current) {
        membership = current;
        real.members(group, current);
    }

    @Override
    public void close() {
        real.close();
    }
}
