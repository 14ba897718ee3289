package io.jangada.objects;

import org.jspecify.annotations.Nullable;

/**
 * A change of a {@link Replicated} object, usually a record.
 *
 * <pre>{@code
 * record Deposit(String account, long cents) implements Command<Bank, Long> {
 *     public Long applyTo(Bank bank, CommandContext context) {
 *         return bank.balances.merge(account, cents, Long::sum);
 *     }
 * }
 * }</pre>
 *
 * @param <S> the state
 * @param <R> the result; {@code Void} for none
 */
public interface Command<S, R extends @Nullable Object> {
    /**
     * Changes the state and returns the result. Commands run one at a time.
     *
     * <p>The leader runs the command on a copy of the state, and an exception changes nothing. The command can run
     * again after a failover, but only one run takes effect. So emit an event for each effect outside the state.
     */
    R applyTo(S state, CommandContext context) throws Exception;
}
