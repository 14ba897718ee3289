package io.jangada.api.internal;

import java.io.IOException;
import java.util.List;

/** The data folder of a node, for the empty files with its verdicts. Its calls can block. */
public interface MarkFolder {
    String location();

    List<String> list() throws IOException;

    /** Durably creates or deletes an empty file. */
    void set(String name, boolean exists) throws IOException;
}
