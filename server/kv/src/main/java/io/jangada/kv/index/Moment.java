package io.jangada.kv.index;

/** The point just before the event {@code (revision, sub)}, which need not exist. */
public record Moment(long revision, int sub) {
    /** The point after all events. */
    public static final Moment NOW = new Moment(Long.MAX_VALUE, 0);

    /** Returns the point after all events of a revision. */
    public static Moment after(long revision) {
        return new Moment(revision + 1, 0);
    }

    /** Returns the point just before this row. */
    public static Moment before(Row row) {
        return new Moment(row.mod(), row.sub());
    }

    /** Returns whether the row was added before this point. */
    public boolean follows(Row row) {
        return row.mod() < revision || (row.mod() == revision && row.sub() < sub);
    }
}
