package io.jangada.kv;

import io.jangada.kv.encoding.CommandReader;
import io.jangada.kv.encoding.CommandWriter;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.RecoveryRequest;

/** The encoding of a {@link RecoveryRequest}, after the kind of the command. */
final class RestoreCommands {
    private static final int PREPARE = 1;
    private static final int START_EPOCH = 2;
    private static final int END_WAIT = 3;
    private static final int SET_LONGEST_LEASE = 4;

    private RestoreCommands() {}

    static void write(CommandWriter out, RecoveryRequest request) {
        if (request instanceof RecoveryRequest.Prepare facts) {
            out.octet(PREPARE);
            out.number(facts.leaseSeconds());
            out.bytes(Bytes.of(facts.members()));
        } else if (request instanceof RecoveryRequest.StartEpoch epoch) {
            out.octet(START_EPOCH);
            out.number(epoch.start());
        } else if (request instanceof RecoveryRequest.SetLongestLease longest) {
            out.octet(SET_LONGEST_LEASE);
            out.number(longest.leaseSeconds());
        } else {
            out.octet(END_WAIT);
            out.number(((RecoveryRequest.EndWait) request).epochIndex());
        }
    }

    static RecoveryRequest read(CommandReader in) {
        int type = in.octet();
        return switch (type) {
            case PREPARE -> new RecoveryRequest.Prepare(in.number(), in.bytes().toString());
            case START_EPOCH -> new RecoveryRequest.StartEpoch(in.number());
            case END_WAIT -> new RecoveryRequest.EndWait(in.number());
            case SET_LONGEST_LEASE -> new RecoveryRequest.SetLongestLease(in.number());
            default -> throw in.wrong("unknown type " + type + " of a request for restores");
        };
    }
}
