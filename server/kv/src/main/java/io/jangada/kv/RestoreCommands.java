package io.jangada.kv;

import io.jangada.kv.encoding.CommandReader;
import io.jangada.kv.encoding.CommandWriter;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.RestoreRequest;

/** The encoding of a {@link RestoreRequest}, after the kind of the command. */
final class RestoreCommands {
    private static final int PREPARE = 1;
    private static final int START_EPOCH = 2;
    private static final int END_WAIT = 3;

    private RestoreCommands() {}

    static void write(CommandWriter out, RestoreRequest request) {
        if (request instanceof RestoreRequest.Prepare facts) {
            out.octet(PREPARE);
            out.number(facts.leaseSeconds());
            out.bytes(Bytes.of(facts.members()));
        } else if (request instanceof RestoreRequest.StartEpoch epoch) {
            out.octet(START_EPOCH);
            out.number(epoch.start());
        } else {
            out.octet(END_WAIT);
            out.number(((RestoreRequest.EndWait) request).epochIndex());
        }
    }

    static RestoreRequest read(CommandReader in) {
        int type = in.octet();
        return switch (type) {
            case PREPARE -> new RestoreRequest.Prepare(in.number(), in.bytes().toString());
            case START_EPOCH -> new RestoreRequest.StartEpoch(in.number());
            case END_WAIT -> new RestoreRequest.EndWait(in.number());
            default -> throw in.wrong("unknown type " + type + " of a request for restores");
        };
    }
}
