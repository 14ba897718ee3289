package io.jangada.server;

import io.jangada.LocalNetwork;

/**
 * How a server runs inside another program.
 *
 * @param network connects it to the other members, which run in the same JVM; it listens on no port for members
 * @param inMemory whether it keeps its data in memory instead of the configured data folder
 * @param libraries the initialization of the libraries
 */
public record Embedding(LocalNetwork network, boolean inMemory, LibraryLoading libraries) {
    /** Also starts to load the libraries. */
    public Embedding(LocalNetwork network, boolean inMemory) {
        this(network, inMemory, new LibraryLoading(!inMemory));
    }
}
