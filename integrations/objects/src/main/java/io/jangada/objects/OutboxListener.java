package io.jangada.objects;

/**
 * Receives the events of commands on the leader, in order and at least once.
 *
 * @param <E> the event
 */
@FunctionalInterface
public interface OutboxListener<E> {
    /**
     * Handles an event. Runs on its own thread, so it may block and execute commands. After an exception, the call is
     * repeated, and later events wait.
     *
     * @param id the same in each repetition, and higher for each later event. Use it to detect repetitions.
     */
    void onEvent(long id, E event) throws Exception;
}
