package io.jangada.node.duty;

import io.jangada.api.error.RaftException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One line in the list of duties: when the duty is created, and which input it gets. Only for the loop. */
public final class DutySlot<D extends Duty> implements Supplier<D> {

    private final BooleanSupplier needed;
    private final Supplier<D> factory;
    private List<Object> subjects = List.of();
    private @Nullable D duty;

    private DutySlot(BooleanSupplier needed, Supplier<D> factory) {
        this.needed = needed;
        this.factory = factory;
    }

    /** Returns the slot of a duty that has work from the start of the node. */
    public static <D extends Duty> DutySlot<D> always(D duty) {
        DutySlot<D> slot = onUse(() -> duty);
        slot.duty = duty;
        return slot;
    }

    /** Returns the slot of a duty that this node does not have. */
    public static DutySlot<Duty> none() {
        return onUse(() -> new Duty() {});
    }

    /** Returns a slot whose duty is created by its first message, or by the first {@link #get}. */
    public static <D extends Duty> DutySlot<D> onUse(Supplier<D> factory) {
        return when(() -> false, factory);
    }

    /** As {@link #onUse}, but the duty is also created if the condition holds after a change of the node. */
    public static <D extends Duty> DutySlot<D> when(BooleanSupplier needed, Supplier<D> factory) {
        return new DutySlot<>(needed, factory);
    }

    /** Names the input of the duty: classes of notices, messages, requests or effects, or kinds of a state notice. */
    public DutySlot<D> receiving(Object... types) {
        subjects = Stream.concat(subjects.stream(), Stream.of(types)).toList();
        return this;
    }

    @Override
    public D get() {
        if (duty == null) {
            duty = factory.get();
        }
        return duty;
    }

    List<?> subjects() {
        return subjects;
    }

    long run(Turn turn) {
        return duty != null || needed.getAsBoolean() ? get().run(turn) : Duty.NEVER;
    }

    void stopped(Supplier<RaftException> why) {
        if (duty != null) {
            duty.stopped(why);
        }
    }
}
