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
     * <p>In the {@linkplain Replicated#transactional transactional} mode, the leader runs the command on a copy of the
     * state, and an exception changes nothing. The command can run again after a failover, but only one run takes
     * effect. So emit an event for each effect outside the state.
     *
     * <p>In the other mode, each member runs the command, also again after a restart:
     *
     * <ul>
     *   <li>Use only this command, the state and the context: no clock, no I/O and no static variables.
     *   <li>An exception fails only this call, with a {@link CommandFailedException}. The changes and events before the
     *       exception remain, so check first and change afterwards.
     *   <li>Later releases must have the same effect on the existing fields and events. Otherwise add a command.
     * </ul>
     */
    R applyTo(S state, CommandContext context) throws Exception;
}
