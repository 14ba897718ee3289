package io.jangada.coordination;

/** The callbacks of a candidate. They alternate, on the thread of its {@link Election}. */
public interface ElectionListener {
    /**
     * Called when this instance has become the leader. If the method still runs when the leadership ends, its thread is
     * interrupted. If it throws an exception, the instance resigns.
     *
     * @param token the fencing token, which is greater than that of each earlier leader
     */
    void elected(long token);

    /** Called when the leadership has ended. If the instance resigns or closes, the next leader waits for this call. */
    void revoked();
}
