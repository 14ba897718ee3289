package io.jangada.node.bootstrap;

import java.util.List;

/** The states of an instance, and what each may do. {@link InstanceLife} has the transitions. */
public enum InstanceState {
    /** Has started with data, and asks whether a recovery or a second group has replaced its group. */
    CHECKING(May.SEND, May.SERVE),

    /** Has started with the data of another address, and asks whether the original still runs. */
    MOVING(May.SERVE),

    /** Has the data of another address, and the operator has not confirmed a move. */
    IN_DOUBT(),

    /** Has seen the original of its data folder. Final. */
    COPY(),

    /** Waits for a group, a leader or its vote, for the first time since its start. */
    JOINING(May.SEND, May.VOTE, May.SERVE),

    /** Applies the entries that the leader had committed. */
    CATCHING_UP(May.SEND, May.VOTE, May.SERVE),

    /** Compares its state with those of the others. */
    COMPARING(May.SEND, May.VOTE, May.SERVE),

    READY(May.SEND, May.VOTE, May.SERVE, May.BE_READY),

    /** Has lost its vote, or has had no leader for longer than an election takes. */
    DETACHED(May.SEND, May.VOTE, May.SERVE),

    /** Has left the group, because its settings remove its address. */
    LEFT(May.SEND, May.VOTE, May.SERVE),

    /** Has differed from a majority, in this or an earlier run, and has not been equal to it since. */
    OUTVOTED(May.SEND),

    /** Belongs to the predecessor of a recovered group, and stops. Final, also after a restart. */
    REPLACED();

    /** The permissions. Raft can restrict them: a learner has no vote, and a node without a leader is not ready. */
    public enum May {
        /** Connects to the members, and exchanges Raft messages. */
        SEND,

        /** Votes, and stands for election. */
        VOTE,

        /** Accepts requests, which wait for a leader. */
        SERVE,

        /** Lets a deployment stop the next instance. */
        BE_READY
    }

    private final boolean sends;
    private final boolean votes;
    private final boolean serves;
    private final boolean ready;

    InstanceState(May... granted) {
        List<May> all = List.of(granted);
        sends = all.contains(May.SEND);
        votes = all.contains(May.VOTE);
        serves = all.contains(May.SERVE);
        ready = all.contains(May.BE_READY);
    }

    public boolean may(May action) {
        return switch (action) {
            case SEND -> sends;
            case VOTE -> votes;
            case SERVE -> serves;
            case BE_READY -> ready;
        };
    }
}
