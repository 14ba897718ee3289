package io.jangada.testkit.lab;

/** The commit index of the leader of this term, as reported in a message. */
record LeaderCommit(long term, long commit) {
    static final LeaderCommit NONE = new LeaderCommit(0, 0);

    boolean isOlderThan(LeaderCommit other) {
        return other.term > term || (other.term == term && other.commit > commit);
    }
}
