package io.jangada.node.duty;

import io.jangada.api.error.RaftException;
import io.jangada.core.message.Message;
import io.jangada.core.message.StateNotice;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import java.util.IdentityHashMap;
import java.util.function.Supplier;

/** Passes each input to its duty, and runs the duties that are awake, in their order. Only for the loop. */
public final class Duties {

    private final DutySlot<?>[] slots;
    private final IdentityHashMap<Object, Integer> receivers = new IdentityHashMap<>(8);

    /** One bit for each slot that the next {@link #run} visits. */
    private long awake;

    /** True if an event has woken a duty since the start of the latest run. */
    private boolean woken;

    public Duties(DutySlot<?>... slots) {
        this.slots = slots;
        for (int i = 0; i < slots.length; i++) {
            for (Object subject : slots[i].subjects()) {
                if (receivers.put(subject, i) != null) {
                    throw new IllegalArgumentException("Two duties receive " + subject);
                }
            }
        }
        wakeAll();
    }

    public void wakeAll() {
        awake = (1L << slots.length) - 1;
        woken = true;
    }

    public boolean isWoken() {
        return woken;
    }

    /** Decodes the notice in a message if a duty gets it. */
    public void receive(Message message, Turn turn) {
        Class<? extends Notice> type = Notices.typeIn(message);
        Integer index = receivers.get(
                message instanceof StateNotice state ? state.kind() : type == null ? message.getClass() : type);
        if (index == null || turn.hasFailed()) {
            return;
        }
        Notice notice = Notices.decode(message);
        if (notice != null) {
            slots[index].get().receive(message.from(), notice, turn);
        } else if (type == null) {
            slots[index].get().receive(message, turn);
        }
        if (type != null || message instanceof StateNotice) {
            awake |= 1L << index;
            woken = true;
        }
    }

    /** Passes a request or an effect to the duty that receives its class, if there is one. */
    public void handle(Object subject, Turn turn) {
        Integer index = receivers.get(subject.getClass());
        if (index != null) {
            slots[index].get().handle(subject, turn);
        }
    }

    /** Returns the earliest deadline. A change during the run wakes the later duties at once. */
    public long run(Turn turn) {
        woken = false;
        long dueNanos = Duty.NEVER;
        for (int i = 0; awake >>> i != 0 && !turn.hasFailed(); i++) {
            i += Long.numberOfTrailingZeros(awake >>> i);
            awake &= ~(1L << i);
            long nanos = slots[i].run(turn);
            awake |= nanos == Duty.NEVER ? 0 : 1L << i;
            dueNanos = nanos < Duty.WITH_TICKS ? Math.min(dueNanos, nanos) : dueNanos;
        }
        return dueNanos;
    }

    public void stopped(Supplier<RaftException> why) {
        for (DutySlot<?> slot : slots) {
            slot.stopped(why);
        }
    }
}
