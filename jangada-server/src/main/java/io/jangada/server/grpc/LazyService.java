package io.jangada.server.grpc;

import io.grpc.ServerServiceDefinition;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A service that is created when the first of its methods is called. That loads hundreds of classes, so a server starts
 * earlier without it. Thread-safe.
 */
public final class LazyService {
    private final String name;
    private final Supplier<ServerServiceDefinition> factory;
    private @Nullable ServerServiceDefinition definition;

    /** @param name the full name of the service */
    public LazyService(String name, Supplier<ServerServiceDefinition> factory) {
        this.name = name;
        this.factory = factory;
    }

    public String name() {
        return name;
    }

    public synchronized ServerServiceDefinition definition() {
        if (definition == null) {
            definition = factory.get();
        }
        return definition;
    }
}
