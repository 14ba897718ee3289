package io.jangada.cli.dev;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.jangada.api.internal.DurableFiles;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.StartException;
import io.jangada.server.console.DevControl;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The loopback port at which the console controls the nodes. It belongs to this process, so it also works while all
 * nodes are stopped. Each request needs the secret of {@link DevControl}, and returns the states of the nodes.
 *
 * <p>{@code POST /nodes} changes nothing; {@code POST /nodes/n1/pause} is a command.
 */
final class ControlPort implements AutoCloseable {
    private final HttpServer server;
    private final DevLayout layout;
    private final DevControl control;
    private final Supplier<Map<String, String>> states;
    private final BiConsumer<DevLayout.Node, NodeCommand> commands;

    /** The commands for a node. */
    enum NodeCommand {
        STOP,
        PAUSE,
        RESUME,
        RESTART
    }

    /**
     * Listens on a free port.
     *
     * @param states returns the state of each node by its name
     * @param commands queues a command
     */
    ControlPort(
            DevLayout layout, Supplier<Map<String, String>> states, BiConsumer<DevLayout.Node, NodeCommand> commands) {
        HttpUrl first = layout.nodes().get(0).client();
        try {
            this.server = HttpServer.create(new InetSocketAddress(first.bareHost(), 0), 0);
        } catch (IOException e) {
            throw new StartException("Cannot listen on a free port of " + first.host() + " for the console: " + e, e);
        }
        this.layout = layout;
        this.states = states;
        this.commands = commands;
        this.control = new DevControl(
                new HttpUrl(first.host(), server.getAddress().getPort()).toString(),
                UUID.randomUUID().toString(),
                layout.nodes().stream().map(node -> node.client().toString()).toList());
        server.createContext("/", this::handle);
        server.start();
    }

    DevControl control() {
        return control;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String origin = exchange.getRequestHeaders().getFirst("origin");
            if (origin != null && !control.isConsole(origin)) {
                respond(exchange, 403, "Only the console of this cluster can control its nodes.");
                return;
            }
            if (origin != null) {
                exchange.getResponseHeaders().set("access-control-allow-origin", origin);
                exchange.getResponseHeaders().set("access-control-allow-headers", "authorization");
                exchange.getResponseHeaders().set("access-control-max-age", "600");
            }
            if (exchange.getRequestMethod().equals("OPTIONS")) {
                respond(exchange, 200, "");
            } else if (!exchange.getRequestMethod().equals("POST") || !hasSecret(exchange)) {
                respond(exchange, 403, "The request lacks the secret of this cluster. Reload the console.");
            } else if (DurableFiles.WINDOWS
                    && exchange.getRequestURI().getPath().matches(".*/(pause|resume)")) {
                respond(exchange, 501, "Cannot pause a node on Windows, which has no signal for it. Stop the node.");
            } else if (execute(exchange.getRequestURI().getPath())) {
                JsonObject all = new JsonObject();
                states.get().forEach(all::addProperty);
                respond(exchange, 200, all.toString());
            } else {
                respond(exchange, 404, "There is no such node or command.");
            }
        }
    }

    private boolean hasSecret(HttpExchange exchange) {
        String given = exchange.getRequestHeaders().getFirst("authorization");
        return given != null
                && MessageDigest.isEqual(
                        given.getBytes(StandardCharsets.UTF_8), control.secret().getBytes(StandardCharsets.UTF_8));
    }

    private boolean execute(String path) {
        for (DevLayout.Node node : layout.nodes()) {
            for (NodeCommand command : NodeCommand.values()) {
                if (path.equals("/nodes/" + node.name() + "/" + command.name().toLowerCase(Locale.ROOT))) {
                    commands.accept(node, command);
                    return true;
                }
            }
        }
        return path.equals("/nodes");
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("content-type", "text/plain; charset=utf-8");
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
