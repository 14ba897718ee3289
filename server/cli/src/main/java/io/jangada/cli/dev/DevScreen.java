package io.jangada.cli.dev;

import java.util.Map;

/** Shows a local cluster to the user. Several threads may call it. */
public interface DevScreen {

    /** The processes are about to start. */
    void starting(DevLayout layout);

    /** An event during the start, such as "n1 is ready". */
    void progress(String event);

    /** All nodes are ready, and there is a leader. */
    void running(DevLayout layout, String leader, Map<String, Long> pids);

    /** An event after the start. */
    void line(String text);
}
