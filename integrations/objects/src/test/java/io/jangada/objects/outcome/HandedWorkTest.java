package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.NodeId;
import io.jangada.objects.outcome.InheritedWork.Clearance;
import io.jangada.session.SessionCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class HandedWorkTest {
    private static final int COMMANDS = 63;
    private static final HandedRequest.Ticket TICKET =
            new HandedRequest.Ticket(new HandedRequest.Origin(NodeId.of(1), 1), 1, 1);

    private long nowNanos;

    /** Runs repeated commands, and returns the sizes of their groups. */
    private List<Integer> groups(long commitNanos, long commandNanos) {
        OutcomeMachine machine = new OutcomeMachine();
        machine.apply(1, 1, SessionCommand.open(1));
        HandedQueue queue = new HandedQueue(1, 1 << 20, reply -> {});
        for (int sequence = 1; sequence <= COMMANDS; sequence++) {
            var name = new HandedRequest.Name(1, sequence);
            queue.add(new HandedRequest(HandedRequest.Kind.REPEATED, TICKET, name, 0, new byte[2], 0));
        }
        HandedWork handed = new HandedWork(queue, machine, () -> nowNanos);
        List<Integer> sizes = new ArrayList<>();
        TableSet data = TableSet.EMPTY;
        for (int done = 0; done < COMMANDS; ) {
            ObjectVersion committed = ObjectVersion.initial(data, Map.of(), 1);
            HandedRequest next = requireNonNull(handed.next());
            PendingWork work = PendingWork.handed(next.name.id(), 0, next.request);
            if (handed.clearanceOf(work, data, committed) == Clearance.ANNOUNCE) {
                List<TableSet.Change> changes = handed.announce(data, 1 << 20);
                sizes.add(changes.size());
                data = data.with(changes);
                nowNanos += commitNanos;
            } else {
                nowNanos += commandNanos;
                data = data.with(handed.completed(work, CommandEffect.none(new byte[0]), data).changes);
                HandedRequest _ = handed.take();
                done++;
            }
        }
        return sizes;
    }

    /** The query can have overtaken its command, which then still runs. */
    @Test
    void theAnswerToAQueryDoesNotSayThatItsCommandHadNoEffect() {
        List<HandedRequest> replies = new ArrayList<>();
        HandedQueue queue = new HandedQueue(1, 1 << 20, replies::add);
        var name = new HandedRequest.Name(1, 1);
        queue.add(new HandedRequest(HandedRequest.Kind.QUERY, TICKET, name, 0, new byte[0], 0));

        assertThat(new HandedWork(queue, new OutcomeMachine(), () -> 0).next()).isNull();

        assertThat(replies).map(reply -> reply.kind).containsExactly(HandedRequest.Kind.LOST);
    }

    /** The caller would repeat a lost command as one that may have run, and the next leader would announce it. */
    @Test
    void aClosedQueueDoesNotReportACommandAsLostBeforeTheRunnerDeclinesIt() {
        List<HandedRequest> replies = new ArrayList<>();
        HandedQueue queue = new HandedQueue(1, 1 << 20, replies::add);
        OutcomeMachine machine = new OutcomeMachine();
        machine.apply(1, 1, SessionCommand.open(1));
        HandedWork handed = new HandedWork(queue, machine, () -> 0);
        var name = new HandedRequest.Name(1, 1);
        var command = new HandedRequest(HandedRequest.Kind.FIRST, TICKET, name, 0, new byte[2], 0);
        queue.add(command);
        assertThat(handed.next()).isSameAs(command);
        queue.add(command.as(HandedRequest.Kind.QUERY));

        queue.close();
        handed.declineAll(false);

        assertThat(replies).map(reply -> reply.kind).containsExactly(HandedRequest.Kind.DECLINED);
    }

    @Test
    void groupsOfFastCommandsDouble() {
        assertThat(groups(1_000, 1)).containsExactly(1, 2, 4, 8, 16, 32);
    }

    /** The end of a leadership rejects the announced commands, so a group must not last long. */
    @Test
    void aGroupRunsAboutAsLongAsItsAnnouncementTakes() {
        assertThat(groups(2, 30)).containsOnly(1);
        assertThat(groups(100, 30)).contains(4).allMatch(size -> size <= 4);
    }
}
