package io.jangada.core.event;

/** Handles each type of {@link Event}. */
public interface EventHandler {

    void onTick(Event.Tick event);

    void onPropose(Event.Propose event);

    void onRead(Event.Read event);

    void onPersisted(Event.Persisted event);

    void onLoaded(Event.Loaded event);

    void onPeerConnected(Event.PeerConnected event);

    void onLeaseRead(Event.LeaseRead event);

    void onChangeMembership(Event.ChangeMembership event);

    void onTransfer(Event.Transfer event);

    void onAbortTransfer(Event.AbortTransfer event);

    void onStepDown(Event.StepDown event);

    void onSnapshotTaken(Event.SnapshotTaken event);

    void onChunkRead(Event.ChunkRead event);

    void onChunkStaged(Event.ChunkStaged event);

    void onReadForRepair(Event.ReadForRepair event);

    void onSpace(Event.Space event);

    default void onAppendTime(Event.AppendTime event) {}

    default void onAppendUpgrade(Event.AppendUpgrade event) {}

    default void onAppendMark(Event.AppendMark event) {}

    default void onReserve(Event.Reserve event) {}

    default void onFillLog(Event.FillLog event) {}

    default void onAppendRestore(Event.AppendRestore event) {}

    default void onAppendEpoch(Event.AppendEpoch event) {}

    default void onEpochStored(Event.EpochStored event) {}

    default void onReconfigure(Event.Reconfigure event) {}

    default void onPeerRefused(Event.PeerRefused event) {}

    default void onPeerKnowsGroup(Event.PeerKnowsGroup event) {}

    default void onDelayFounding(Event.DelayFounding event) {}

    default void onBootstrap(Event.Bootstrap event) {}

    default void onPeerUnreachable(Event.PeerUnreachable event) {}

    default void onPeerSending(Event.PeerSending event) {}
}
