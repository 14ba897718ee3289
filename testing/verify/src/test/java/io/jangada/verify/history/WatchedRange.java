package io.jangada.verify.history;

import io.jangada.kv.model.Bytes;

/** The ranges that clients watch: the bounds for the request, and a simple test for the check. */
enum WatchedRange {
    ALL("\0", "\0"),
    PREFIX("a/", "a0"),
    FROM_KEY("a/8", "\0"),
    SINGLE_KEY("b/7", "");

    private final String start;
    private final String end;

    WatchedRange(String start, String end) {
        this.start = start;
        this.end = end;
    }

    Bytes start() {
        return Bytes.of(start);
    }

    Bytes end() {
        return Bytes.of(end);
    }

    boolean contains(Bytes key) {
        String text = key.toString();
        return switch (this) {
            case ALL -> true;
            case PREFIX -> text.startsWith("a/");
            case FROM_KEY -> text.compareTo("a/8") >= 0;
            case SINGLE_KEY -> text.equals("b/7");
        };
    }
}
