package io.jangada.remote;

import io.jangada.api.GroupId;
import io.jangada.api.Queryable;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateMachineFactory;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;

/** A factory that passes each started group to a server. */
record ServingFactory<R>(RemoteServer server, StateMachineFactory<SessionReply<R>> machines)
        implements StateMachineFactory<SessionReply<R>> {
    @Override
    public StateMachine<SessionReply<R>> open(GroupId group) throws IOException {
        return machines.open(group);
    }

    @Override
    public void started(GroupId group, RaftNode<SessionReply<R>> node, StateMachine<SessionReply<R>> stateMachine) {
        machines.started(group, node, stateMachine);
        if (!(stateMachine instanceof SessionStateMachine<R> sessions)) {
            throw new IllegalStateException(
                    "Cannot serve group " + group + ": the factory must return a SessionStateMachine");
        }
        if (sessions.wrapped() instanceof Queryable queries) {
            server.serve(group, node, sessions.codec(), queries::query);
        } else {
            server.serve(group, node, sessions.codec());
        }
    }

    @Override
    public void delete(GroupId group) throws IOException {
        machines.delete(group);
    }
}
