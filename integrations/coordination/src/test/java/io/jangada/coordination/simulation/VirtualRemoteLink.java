package io.jangada.coordination.simulation;

import io.jangada.api.ForwardingNode;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.coordination.client.ClientTimes;
import io.jangada.coordination.client.GroupLink;
import io.jangada.coordination.client.HeldQueries;
import io.jangada.coordination.client.MemberLink;
import io.jangada.coordination.client.NewGroupWait;
import io.jangada.coordination.simulation.VirtualGroup.Member;
import io.jangada.coordination.state.CoordinationState;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.core.model.NodeId;
import io.jangada.session.SessionReply;
import io.jangada.testkit.virtual.VirtualProcess;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The link of a client outside the group. Each attempt goes to a random member, and can be late or lost. */
final class VirtualRemoteLink implements GroupLink {
    private final VirtualGroup group;
    private final NodeId id;
    private final VirtualProcess process;
    private final MemberLink sessions;

    VirtualRemoteLink(VirtualGroup group, int number, VirtualProcess process, ClientTimes times) {
        this.group = group;
        this.id = NodeId.of(number);
        this.process = process;
        RaftNode<SessionReply<GroupAnswer>> anyMember = new ForwardingNode<>(group.member(1).local) {
            @Override
            public CompletableFuture<SessionReply<GroupAnswer>> propose(byte[] command) {
                return call(member -> member.local.propose(command));
            }
        };
        this.sessions = new MemberLink(
                new HeldQueries(anyMember, new CoordinationState(), process, new NewGroupWait(Duration.ZERO, false)),
                times,
                process);
    }

    private <T> CompletableFuture<T> call(Function<Member, CompletableFuture<T>> request) {
        Member member = group.member(1 + group.chance.below(VirtualGroup.SIZE));
        NodeId server = NodeId.of(member.number);
        CompletableFuture<T> result = new CompletableFuture<>();
        group.network.send(
                id,
                server,
                member.process,
                () -> request.apply(member)
                        .whenComplete((answer, failure) -> group.network.send(server, id, process, () -> {
                            if (failure == null) {
                                result.complete(answer);
                            } else {
                                result.completeExceptionally(failure);
                            }
                        })));
        return result;
    }

    @Override
    public CompletableFuture<GroupAnswer> command(GroupRequest command, Duration timeout) {
        return sessions.command(command, timeout);
    }

    @Override
    public CompletableFuture<GroupAnswer> query(GroupRequest query, Duration timeout) {
        CompletableFuture<GroupAnswer> answer = call(member -> member.node
                .<byte[]>read(ReadLevel.LINEARIZABLE, () -> member.node.answer(query.encode()))
                .thenApply(GroupAnswer.CODEC::decode));
        process.after(
                1_500 * VirtualGroup.MILLI, () -> answer.completeExceptionally(new ReadTimeoutException("No answer")));
        return answer;
    }

    @Override
    public void close() {}
}
