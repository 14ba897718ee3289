package io.jangada.verify.golden;

import java.util.List;

/** The server that a test runs against. */
enum Target {
    ETCD,
    JANGADA;

    static final String SELECTED = "io.jangada.verify.golden.Target#selected";

    /** Omits etcd if the run excludes the tag {@code process}, because a tag cannot select one argument of a test. */
    static List<Target> selected() {
        return System.getProperty("jangada.excluded.tags", "").contains("process")
                ? List.of(JANGADA)
                : List.of(values());
    }
}
