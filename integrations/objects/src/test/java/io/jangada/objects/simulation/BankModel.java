package io.jangada.objects.simulation;

import static io.jangada.objects.simulation.BankReleases.ADDED;

import io.jangada.objects.simulation.BankProgram.Order;
import io.jangada.objects.simulation.BankProgram.Receipt;
import io.jangada.objects.simulation.BankProgram.TimerUse;
import io.jangada.testkit.history.Model;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of {@link BankProgram}. Its state is a view of the second release, with the timers and
 * the time. The input of a read is empty. An output is a {@link Receipt}, a {@link View} or a {@link Thrown}.
 */
final class BankModel implements Model<Map<String, Long>, Optional<Order>, Object> {
    static final String POSITION = "position";

    /** Starts the keys that no query can see. */
    private static final String HIDDEN = "hidden ";

    private static final String TIME = HIDDEN + "time";
    private static final String TOKEN = HIDDEN + "token";
    private static final String TIMER = HIDDEN + "timer ";
    private static final String DUE = HIDDEN + "due ";

    /** The data as one release has read it. */
    record View(boolean second, Map<String, Long> values) {
        static View of(BankReleases.Ledger bank) {
            return new View(bank.isSecond(), bank.view());
        }

        static View of(boolean second, Map<String, Long> state) {
            Map<String, Long> values = new TreeMap<>(state);
            values.keySet().removeIf(key -> key.startsWith(HIDDEN) || (!second && key.startsWith(ADDED)));
            return new View(second, values);
        }
    }

    /** The exception of a command that has run on the outcome with this token. */
    record Thrown(long previousToken) {}

    static long valueOf(Map<String, Long> state, String key) {
        return state.getOrDefault(key, 0L);
    }

    static boolean hasTimer(Map<String, Long> state, int timer) {
        return state.containsKey(TIMER + timer);
    }

    private static boolean hasPin(Map<String, Long> state, int account, long token) {
        Long card = state.get("card " + account);
        return card != null && BankReleases.pinOf(card) == BankReleases.pinOf(token);
    }

    @Override
    public Map<String, Long> initial() {
        return Map.of(ADDED + "tag 0", 1L, ADDED + "last tag", 1L);
    }

    @Override
    public boolean readOnly(Optional<Order> input, Object output) {
        return !(output instanceof Receipt);
    }

    @Override
    public @Nullable Map<String, Long> step(Map<String, Long> state, Optional<Order> input, @Nullable Object output) {
        long next = valueOf(state, POSITION) + 1;
        if (output instanceof Receipt receipt) {
            return receipt.position() == next ? after(state, input.orElseThrow(), receipt) : null;
        } else if (output instanceof View view) {
            return valueOf(view.values, POSITION) + 1 == next && view.equals(View.of(view.second, state))
                    ? state
                    : null;
        }
        return new Thrown(valueOf(state, TOKEN)).equals(output) ? state : null;
    }

    private static @Nullable Map<String, Long> after(Map<String, Long> before, Order order, Receipt receipt) {
        Map<String, Long> state = new TreeMap<>(before);
        long token = receipt.token();
        boolean legal = receipt.millis() >= valueOf(before, TIME);
        state.put(POSITION, receipt.position());
        state.put("text", (long) BankProgram.textLengthOf(token));
        state.put(TIME, receipt.millis());
        state.put(TOKEN, token);
        state.merge("cents " + order.from(), (long) -BankProgram.centsOf(token), Long::sum);
        legal &= state.merge("cents " + order.to(), (long) BankProgram.centsOf(token), Long::sum) == receipt.balance();
        if (receipt.second()) {
            state.merge(ADDED + "bookings " + order.from(), 1L, Long::sum);
            state.merge(ADDED + "bookings " + order.to(), 1L, Long::sum);
        }
        boolean removes = BankProgram.removesCard(token);
        // The second release lacks the unique index, so the first one can meet duplicates, but must not add one.
        legal &= removes
                || receipt.second()
                || hasPin(before, order.to(), token)
                || IntStream.range(0, BankProgram.ACCOUNTS).noneMatch(other -> hasPin(before, other, token));
        state.put("card " + order.to(), removes ? 0 : token);
        if (removes || receipt.second()) {
            state.put(ADDED + "code " + order.to(), removes ? 0 : -token);
        }
        if (order.tags()) {
            state.remove(ADDED + "tag " + order.from());
            state.put(ADDED + "tag " + order.to(), token);
            state.put(ADDED + "last tag", token);
        }
        String timer = TIMER + order.timer();
        if (order.id() < 0) {
            legal &= valueOf(before, timer) == -order.id() && receipt.millis() >= valueOf(before, DUE + order.timer());
            state.remove(timer);
        }
        if (order.use() == TimerUse.CANCEL) {
            legal &= receipt.cancelled() == (state.remove(timer) != null);
        } else if (order.use() == TimerUse.SCHEDULE) {
            state.put(timer, token);
            state.put(DUE + order.timer(), receipt.millis() + order.delayMillis());
        }
        return legal ? BankReleases.withoutZeros(state) : null;
    }
}
