package io.jangada;

import java.io.IOException;

/**
 * Opens a custom log store or snapshot store.
 *
 * @param <S> the type of the store
 */
@FunctionalInterface
public interface StoreFactory<S> {
    /** Opens the store of a node that starts. The node closes the store when it is closed, or if its start fails. */
    S open(StoreOwner owner) throws IOException;
}
