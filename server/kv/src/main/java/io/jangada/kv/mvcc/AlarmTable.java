package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The stored alarms. */
public final class AlarmTable {
    private AlarmTable() {}

    /** Returns the number of a type in commands and records. */
    public static int codeOf(Alarm.Type type) {
        return switch (type) {
            case NOSPACE -> 1;
            case CORRUPT -> 2;
        };
    }

    /** Returns the type with this number, or null. */
    public static Alarm.@Nullable Type typeOf(int code) {
        return switch (code) {
            case 1 -> Alarm.Type.NOSPACE;
            case 2 -> Alarm.Type.CORRUPT;
            default -> null;
        };
    }

    /** Returns all alarms, ordered by type and member. */
    public static List<Alarm> all(Keyspace keyspace) {
        List<Alarm> alarms = new ArrayList<>();
        try (Cursor cursor = keyspace.scan(RecordKeys.alarmBegin(), RecordKeys.alarmEnd())) {
            while (cursor.next()) {
                Alarm.Type type = typeOf(RecordKeys.typeOfAlarm(cursor.key()));
                if (type != null) {
                    String detail = Bytes.wrap(cursor.value()).toString();
                    alarms.add(new Alarm(RecordKeys.memberOfAlarm(cursor.key()), type, detail));
                }
            }
        }
        return List.copyOf(alarms);
    }

    /** Returns the alarms after a change that had an effect, in the order of {@link #all}. */
    static List<Alarm> after(List<Alarm> before, AlarmChangeRequest request) {
        Alarm changed = request.alarm();
        List<Alarm> alarms = new ArrayList<>(before);
        alarms.removeIf(alarm -> alarm.type() == changed.type() && alarm.member() == changed.member());
        if (request.raise()) {
            alarms.add(changed);
        }
        alarms.sort(Comparator.comparing(Alarm::type).thenComparing(Alarm::member, Long::compareUnsigned));
        return List.copyOf(alarms);
    }

    /**
     * Raises or disarms an alarm and returns whether that changed anything. Once an alarm was raised, older program
     * versions cannot read the store.
     */
    static boolean change(Overlay overlay, AlarmChangeRequest request) {
        Alarm alarm = request.alarm();
        byte[] key = RecordKeys.alarm(codeOf(alarm.type()), alarm.member());
        boolean raised = overlay.get(key) != null;
        if (raised == request.raise()) {
            return false;
        }
        if (raised) {
            overlay.delete(key);
        } else {
            Meta.requireFormat(overlay, Meta.FORMAT_WITH_ALARMS);
            overlay.put(key, Bytes.of(alarm.detail()).array());
        }
        return true;
    }
}
