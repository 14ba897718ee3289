package io.jangada.testkit.conformance;

import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A store under test, with its folder. */
final class RestartableStore<S extends AutoCloseable> {
    private static final Logger LOG = LoggerFactory.getLogger(RestartableStore.class);

    private final CheckScope scope;
    private final StoreFixture<? extends S> fixture;
    private final Path folder;
    private S store;

    RestartableStore(CheckScope scope, StoreFixture<? extends S> fixture) throws IOException {
        this.scope = scope;
        this.fixture = fixture;
        folder = scope.newFolder();
        store = scope.own(fixture.open(folder));
    }

    S get() {
        return store;
    }

    /** Returns the store after a power failure and a restart. */
    S restart() throws Exception {
        fixture.failPower(folder);
        try {
            scope.release(store);
        } catch (IOException e) {
            LOG.debug("The store did not close after a simulated power failure", e);
        }
        store = scope.own(fixture.open(folder));
        return store;
    }
}
