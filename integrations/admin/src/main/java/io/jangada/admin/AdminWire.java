package io.jangada.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import io.jangada.api.GroupId;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.transport.address.HostAndPort;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The protocol. Each call has its own connection: the server sends {@link #GREETING}, and the client a {@link Request}.
 * The server answers with a {@link Reply}. Each is one line, the last two in JSON. A backup follows the request that
 * creates or restores a group, and the reply to a download or a rescue. Both sides ignore unknown fields.
 */
final class AdminWire {
    static final String GREETING = "jangada-admin 1";

    /** The time for a handshake, a greeting or a request, and for each piece of a backup. */
    static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Gson JSON = new GsonBuilder()
            .registerTypeAdapter(NodeId.class, new Hexadecimal<>(NodeId::value, NodeId::new).nullSafe())
            .registerTypeAdapter(GroupId.class, new Hexadecimal<>(GroupId::value, GroupId::new).nullSafe())
            .create();

    private AdminWire() {}

    enum Action {
        STATUS,
        MEMBERS,
        COMPARE,
        CHANGE,
        TRANSFER,
        DRAIN,
        RESUME,
        SNAPSHOT,
        DOWNLOAD,
        RESCUE,
        // The check comes first, so that no upload hides a rejection.
        CHECK_ROLLBACK,
        RESTORE,
        CHECK_CREATE,
        CREATE,
        JOIN,
        DELETE,
        OBJECT
    }

    /**
     * A call. An action uses only some of the fields.
     *
     * @param group 0 for all groups, or if the action has none
     * @param steps the steps of a change, or the voters of a new group
     * @param number the index of the membership that a change or deletion relies on, or the size of a backup; else −1
     * @param guard null if the call needs none
     * @param data the request for a replicated object in Base64, or null
     */
    record Request(
            Action action,
            GroupId group,
            NodeId node,
            List<Step> steps,
            long number,
            boolean force,
            @Nullable Guard guard,
            @Nullable String data) {
        static final GroupId NO_GROUP = new GroupId(0);

        Request with(Guard value) {
            return new Request(action, group, node, steps, number, force, value, data);
        }

        Request withData(@Nullable String value) {
            return new Request(action, group, node, steps, number, force, guard, value);
        }

        Guard guardOrNone() {
            return guard == null ? Guard.NONE : guard;
        }

        static Request of(Action action, GroupId group) {
            return of(action, group, List.of(), -1);
        }

        static Request of(Action action, GroupId group, List<Step> steps, long number) {
            return new Request(action, requireNonNull(group, "group"), NodeId.NONE, steps, number, false, null, null);
        }

        static Request change(GroupId group, MembershipChange change) {
            List<Step> steps = change.steps().stream().map(Step::of).toList();
            return new Request(
                    Action.CHANGE, group, NodeId.NONE, steps, change.expectedIndex(), change.force(), null, null);
        }
    }

    /**
     * Protects a call against concurrent commands; see {@link Reservations}. A field with 0 has no effect.
     *
     * @param reserve the ticket for which the host reserves the group id
     * @param ifReserved the ticket for which it must still be reserved
     * @param ifIdentity the identity of the group that is restored, or whose replica is deleted
     */
    record Guard(long reserve, long ifReserved, long ifIdentity) {
        static final Guard NONE = new Guard(0, 0, 0);
    }

    /** A {@link MembershipStep}, with the name of its class. */
    record Step(String kind, NodeId node, MemberInfo info, NodeId leaving) {
        static Step of(MembershipStep step) {
            MemberInfo info = step instanceof MembershipStep.Describe describe ? describe.info() : addedBy(step);
            return new Step(
                    step.getClass().getSimpleName(),
                    step.node(),
                    info == null ? MemberInfo.UNKNOWN : info,
                    step instanceof MembershipStep.Replace replace ? replace.leaving() : NodeId.NONE);
        }

        /** Returns the properties of the member that a step adds, or null. */
        static @Nullable MemberInfo addedBy(MembershipStep step) {
            if (step instanceof MembershipStep.AddVoter voter) {
                return voter.info();
            } else if (step instanceof MembershipStep.AddLearner learner) {
                return learner.info();
            }
            return step instanceof MembershipStep.Replace replace ? replace.info() : null;
        }

        MembershipStep step() {
            return switch (kind) {
                case "AddLearner" -> new MembershipStep.AddLearner(node, info);
                case "AddVoter" -> new MembershipStep.AddVoter(node, info);
                case "Replace" -> new MembershipStep.Replace(node, info, leaving);
                case "Promote" -> new MembershipStep.Promote(node);
                case "Demote" -> new MembershipStep.Demote(node);
                case "Remove" -> new MembershipStep.Remove(node);
                case "Describe" -> new MembershipStep.Describe(node, info);
                default ->
                    throw new IllegalArgumentException("This release does not know the step " + kind + ". Upgrade it");
            };
        }
    }

    /** The outcome of a call: an error, or a value whose type depends on the action. */
    record Reply(
            @Nullable String error,
            boolean safeToRetry,
            @Nullable JsonElement value) {
        static Reply of(Object value) {
            return new Reply(null, false, JSON.toJsonTree(value));
        }

        <T> T as(Class<T> type) {
            return requireNonNull(JSON.fromJson(value, type));
        }
    }

    static void write(OutputStream out, Object line) throws IOException {
        out.write(((line instanceof String text ? text : JSON.toJson(line)) + "\n").getBytes(UTF_8));
        out.flush();
    }

    static String readLine(InputStream in, int maxBytes) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 || line.size() == maxBytes) {
                throw new EOFException(
                        next < 0 ? "the connection was closed" : "a line has more than " + maxBytes + " bytes");
            }
            line.write(next);
        }
        return line.toString(UTF_8);
    }

    static <T> T read(InputStream in, int maxBytes, Class<T> type) throws IOException {
        try {
            return requireNonNull(JSON.fromJson(readLine(in, maxBytes), type));
        } catch (RuntimeException e) {
            throw new IOException("it has sent a line that is not part of the protocol", e);
        }
    }

    static InetSocketAddress address(String text) {
        InetSocketAddress address = HostAndPort.parse(requireNonNull(text, "address"));
        if (address == null) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not an address. Write host:port, as in 10.0.0.1:7200");
        }
        return address;
    }

    private static final class Hexadecimal<T> extends TypeAdapter<T> {
        private final ToLongFunction<T> number;
        private final LongFunction<T> id;

        Hexadecimal(ToLongFunction<T> number, LongFunction<T> id) {
            this.number = number;
            this.id = id;
        }

        @Override
        public void write(JsonWriter out, T value) throws IOException {
            out.value(Long.toHexString(number.applyAsLong(value)));
        }

        @Override
        public T read(JsonReader in) throws IOException {
            return id.apply(Long.parseUnsignedLong(in.nextString(), 16));
        }
    }
}
