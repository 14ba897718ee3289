package io.jangada.embedded.junit;

import static java.util.Objects.requireNonNull;

import io.jangada.embedded.EmbeddedJangada;
import java.net.URI;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The extension of {@link WithJangada}. The server belongs to the context that started it. Nested classes and methods
 * find it there and start no other one.
 */
public final class JangadaExtension
        implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(JangadaExtension.class);

    @Override
    public void beforeAll(ExtensionContext context) {
        start(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        start(context);
    }

    private static void start(ExtensionContext context) {
        ExtensionContext.Store store = context.getStore(NAMESPACE);
        if (store.get(EmbeddedJangada.class) == null) {
            store.put(EmbeddedJangada.class, EmbeddedJangada.start());
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        stop(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        stop(context);
    }

    /** Stops the server if this context has started it. */
    private static void stop(ExtensionContext context) {
        EmbeddedJangada server = context.getStore(NAMESPACE).remove(EmbeddedJangada.class, EmbeddedJangada.class);
        if (server != null) {
            server.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == URI.class || type == EmbeddedJangada.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        EmbeddedJangada server = requireNonNull(
                context.getStore(NAMESPACE).get(EmbeddedJangada.class, EmbeddedJangada.class),
                "JUnit calls beforeAll or beforeEach first");
        return parameter.getParameter().getType() == URI.class ? server.endpoint() : server;
    }
}
