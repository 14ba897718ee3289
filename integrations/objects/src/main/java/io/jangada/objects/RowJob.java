package io.jangada.objects;

import java.util.Map;

/**
 * A job that visits each row of a table in small transactions, usually a record. Register it as a command.
 *
 * <pre>{@code
 * record Charge(long cents) implements RowJob<Bank, String, Account> {
 *     public Map<String, Account> rows(Bank bank) {
 *         return bank.accounts;
 *     }
 *
 *     public void visit(Bank bank, String name, Account account, CommandContext context) {
 *         account.cents -= cents;
 *     }
 * }
 * }</pre>
 *
 * <p>For each row that exists from the start to the end of the job, exactly one visit takes effect, also across
 * failovers. Other rows get at most one. Each transaction has a new copy of the job, so keep totals in the state.
 *
 * @param <S> the state
 * @param <K> the key
 * @param <V> the row
 */
public interface RowJob<S, K, V> extends Command<S, String> {
    /** Returns a {@link Table} of the state, or a view of it. The table and its order must be the same in each call. */
    Map<K, V> rows(S state);

    /** Handles one row, as a command does. After an exception, the job tries this row again later. */
    void visit(S state, K key, V row, CommandContext context) throws Exception;

    /** Runs after the last row, in the transaction that removes the job. It can emit an event that reports the end. */
    default void finish(S state, CommandContext context) throws Exception {}

    /** {@linkplain CommandContext#forEachRow Starts} this job under the simple name of its class, and returns it. */
    @Override
    default String applyTo(S state, CommandContext context) {
        context.forEachRow(getClass().getSimpleName(), this);
        return getClass().getSimpleName();
    }
}
