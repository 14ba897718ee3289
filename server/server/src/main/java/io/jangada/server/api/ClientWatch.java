package io.jangada.server.api;

import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchCreateRequest.FilterType;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.watch.Watch;
import io.jangada.kv.watch.WatchBatch;
import io.jangada.server.api.message.ByteStrings;
import io.jangada.server.api.message.EventEncoder;
import io.jangada.server.auth.StandingPermission;
import io.jangada.server.rpc.IncomingCall;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One watch of a client, with the options of its request. Used on the event loop of its stream. */
final class ClientWatch {
    private static final long BATCH_BYTES = 1 << 20;

    /** The objects for a watch here and in the store, without its keys. */
    private static final long OBJECT_BYTES = 1_000;

    private final long id;
    private final long memoryBytes;
    private final byte[] encodedId;
    private final boolean reportsProgress;
    private final EventEncoder.Format format;
    private final Watch position;
    private final StandingPermission permission;
    /** True if changes may wait for their delivery. */
    private boolean queued;
    /** True if no changes were sent since the last progress report. */
    private boolean idle = true;
    /** True if the last response has announced another fragment. */
    private boolean insideResponse;

    /** The response that is sent in parts, or null. */
    private @Nullable PartedResponse parted;

    /** A batch of changes, and its events in the form of {@link EventEncoder#encode}. */
    record Changes(WatchBatch batch, List<byte[]> fragments) {}

    /** @param listener gets this watch on any thread when it may have changes again */
    ClientWatch(
            long id,
            WatchCreateRequest options,
            WatchService service,
            StandingPermission permission,
            Consumer<ClientWatch> listener) {
        this.id = id;
        this.memoryBytes = memoryBytes(options);
        this.encodedId = WatchResponse.newBuilder().setWatchId(id).build().toByteArray();
        this.reportsProgress = options.getProgressNotify();
        this.format = new EventEncoder.Format(
                !options.getFiltersList().contains(FilterType.NOPUT),
                !options.getFiltersList().contains(FilterType.NODELETE),
                options.getFragment() ? service.maxFragmentBytes() : Long.MAX_VALUE);
        this.permission = permission;
        this.position = service.store()
                .watches()
                .open(
                        startOf(options),
                        ByteStrings.of(options.getRangeEnd()),
                        options.getStartRevision(),
                        options.getPrevKv(),
                        () -> listener.accept(this));
    }

    /** Returns the memory of a watch. The store copies its keys. */
    static long memoryBytes(WatchCreateRequest options) {
        return OBJECT_BYTES
                + 3L * (options.getKey().size() + options.getRangeEnd().size());
    }

    long memoryBytes() {
        return memoryBytes;
    }

    /** Returns the first key. An empty key in the request is the start of all keys. */
    static Bytes startOf(WatchCreateRequest options) {
        return options.getKey().isEmpty() ? Bytes.wrap(new byte[1]) : ByteStrings.of(options.getKey());
    }

    StandingPermission permission() {
        return permission;
    }

    long id() {
        return id;
    }

    Watch position() {
        return position;
    }

    /** Records that there may be changes to deliver. Returns false if that was known. */
    boolean enqueue() {
        boolean before = queued;
        queued = true;
        return !before;
    }

    /** Records that the next changes are being delivered. */
    void dequeued() {
        queued = false;
    }

    boolean isQueued() {
        return queued;
    }

    boolean isInsideResponse() {
        return insideResponse || isInsideMessage();
    }

    boolean isInsideMessage() {
        return parted != null && parted.hasBegun();
    }

    boolean readsWholeRevisions() {
        return !format.hasFragments() && parted == null;
    }

    /** Returns the length of the encoded events of the next revision. Any one thread may call this. */
    long revisionBytes() {
        return position.revisionBytes(format::bytesOf);
    }

    /** Sends the next revision, whose {@link #revisionBytes} are these, in parts. */
    void beginParts(long bytes) {
        parted = new PartedResponse(bytes);
    }

    /** Returns whether the client wants progress reports and got no changes since the last call. */
    boolean isProgressDue() {
        boolean before = idle;
        idle = true;
        return before && reportsProgress;
    }

    /** Returns the memory of the next changes. A client without support for fragments gets whole revisions. */
    long pendingBytes() {
        // Only a batch that begins inside a revision ends with it, so the first part is one event.
        boolean firstPart = parted != null && !position.isInsideRevision();
        return position.pendingBytes(firstPart ? 1 : BATCH_BYTES, readsWholeRevisions());
    }

    /** Reads and encodes the changes that {@link #pendingBytes} has measured. Any one thread may call this. */
    Changes poll(long bytes, EventEncoder encoder) {
        WatchBatch batch = bytes == 0 || !readsWholeRevisions() ? position.pollPart(bytes) : position.poll(bytes);
        return new Changes(batch, batch.events().isEmpty() ? List.of() : encoder.encode(batch.events(), format));
    }

    /** Sends the changes, unless the filters drop them all. */
    void send(IncomingCall call, byte[] header, Changes changes) {
        idle &= changes.fragments().isEmpty();
        if (parted != null) {
            boolean last = !position.isInsideRevision();
            parted.send(call, header, encodedId, changes.fragments(), last);
            parted = last ? null : parted;
        } else {
            responses(changes.fragments()).forEach(fragment -> call.sendEncoded(header, encodedId, fragment));
        }
    }

    /** Returns the encoded events of each response. Large ones are split if the client supports that. */
    private List<byte[]> responses(List<byte[]> fragments) {
        if (position.isInsideRevision()) {
            insideResponse |= !fragments.isEmpty();
            return EventEncoder.continued(fragments);
        }
        boolean needsEnd = insideResponse && fragments.isEmpty();
        insideResponse = false;
        return needsEnd ? List.of(new byte[0]) : fragments;
    }
}
