package io.jangada.server.api;

import io.jangada.etcd.rpc.AlarmMember;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmRequest.AlarmAction;
import io.jangada.etcd.rpc.AlarmType;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.UnknownEnumValueException;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.cluster.ActiveAlarms;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Lists, raises and disarms alarms for clients. */
final class AlarmCalls {
    private final KeyValueStore store;
    private final ActiveAlarms alarms;
    private final Commands commands;
    private final AccessControl access;

    AlarmCalls(KeyValueStore store, ActiveAlarms alarms, Commands commands, AccessControl access) {
        this.store = store;
        this.alarms = alarms;
        this.commands = commands;
        this.access = access;
    }

    /** Executes the request. The result builds the list of the alarms that it has selected, raised or disarmed. */
    CompletableFuture<Supplier<List<AlarmMember>>> execute(AlarmRequest request, UnaryCall<?> call) {
        if (request.getAlarm() == AlarmType.UNRECOGNIZED) {
            throw new UnknownEnumValueException("alarm", request.getAlarmValue());
        }
        if (request.getAction() != AlarmAction.GET) {
            access.requireRoot(call.caller());
        }
        return switch (request.getAction()) {
            case GET -> CompletableFuture.completedFuture(() -> selected(alarms.all(), request));
            case ACTIVATE -> raise(request, call);
            case DEACTIVATE -> disarm(request, call);
            case UNRECOGNIZED -> throw new UnknownEnumValueException("alarm action", request.getActionValue());
        };
    }

    private CompletableFuture<Supplier<List<AlarmMember>>> raise(AlarmRequest request, UnaryCall<?> call) {
        if (request.getAlarm() == AlarmType.NONE) {
            return CompletableFuture.completedFuture(List::of);
        }
        Alarm.Type type = Alarm.Type.valueOf(request.getAlarm().name());
        Alarm alarm = new Alarm(request.getMemberID(), type, "");
        // The store accepts this command without a user, so this member must know whether it needs one.
        return call.readBarrier()
                .thenCompose(index -> commands.propose(new AlarmChangeRequest(true, alarm), call))
                .thenApply(raised -> () -> List.of(encoded(alarm)));
    }

    /** Disarms all matching alarms. Member 0 and type NONE match every alarm, which is not so in etcd. */
    private CompletableFuture<Supplier<List<AlarmMember>>> disarm(AlarmRequest request, UnaryCall<?> call) {
        return call.readBarrier().thenCompose(index -> {
            List<Alarm> disarmed = store.alarms().stream()
                    .filter(alarm -> matches(alarm, request))
                    .toList();
            CompletableFuture<?>[] changes = disarmed.stream()
                    .map(alarm -> commands.propose(new AlarmChangeRequest(false, alarm), call))
                    .toArray(CompletableFuture<?>[]::new);
            return CompletableFuture.allOf(changes)
                    .thenApply(done ->
                            () -> disarmed.stream().map(AlarmCalls::encoded).toList());
        });
    }

    private static List<AlarmMember> selected(List<Alarm> alarms, AlarmRequest request) {
        Stream<Alarm> wanted = alarms.stream().filter(alarm -> matches(alarm, request));
        return wanted.map(AlarmCalls::encoded).toList();
    }

    private static boolean matches(Alarm alarm, AlarmRequest request) {
        return (request.getMemberID() == 0 || request.getMemberID() == alarm.member())
                && (request.getAlarm() == AlarmType.NONE
                        || request.getAlarm().name().equals(alarm.type().name()));
    }

    private static AlarmMember encoded(Alarm alarm) {
        return AlarmMember.newBuilder()
                .setMemberID(alarm.member())
                .setAlarm(AlarmType.valueOf(alarm.type().name()))
                .build();
    }
}
