package io.jangada.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.RaftHost;
import io.jangada.admin.AdminWire.Action;
import io.jangada.admin.AdminWire.Request;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the calls of one operator to {@link AdminActions} in memory. The port of an endpoint is the id of its host. A
 * call can be delayed or lose its reply, and either side can die in it.
 */
record SimulatedCalls(String operator, SimulatedTime time, List<SimulatedHost> hosts) implements AdminEnvironment {
    @Override
    public Socket newSocket() {
        return new ClientSide();
    }

    @Override
    public long nanoTime() {
        return time.scheduler.now();
    }

    @Override
    public void pause() {
        time.sleepUpTo(1_000);
    }

    private byte[] call(SimulatedHost machine, byte[] sent) throws IOException {
        InputStream in = new ByteArrayInputStream(sent);
        Request request = AdminWire.read(in, sent.length, Request.class);
        boolean changes = List.of(Action.CREATE, Action.JOIN, Action.DELETE, Action.CHANGE, Action.RESTORE)
                .contains(request.action());
        // Most calls only read, so the others draw more faults.
        for (int draws = changes ? 5 : 1; draws > 0; draws--) {
            time.mayPause();
            switch (time.drawsFault() ? time.random.nextInt(changes ? 4 : 12) : -1) {
                case 0 -> throw new SimulatedTime.Killed();
                case 1 -> {
                    time.spawn(() -> {
                        time.sleepUpTo(5_000);
                        serve(machine, request, in);
                    });
                    throw new IOException("timed out");
                }
                case 2, 3 -> machine.failAfter(time.random.nextInt(40));
                default -> {}
            }
        }
        return serve(machine, request, in);
    }

    /** Returns the reply, which is empty if the host is down. */
    private byte[] serve(SimulatedHost machine, Request request, InputStream upload) {
        RaftHost host = machine.running();
        if (host == null) {
            return new byte[0];
        }
        BooleanSupplier died = () -> !host.equals(machine.running());
        AdminEnvironment atHost = new AdminEnvironment() {
            @Override
            public <T> T await(CompletableFuture<T> result) {
                time.sleepUntil(() -> result.isDone() || died.getAsBoolean());
                if (died.getAsBoolean()) {
                    throw new IllegalStateException("the process has ended");
                }
                return result.join();
            }
        };
        MemorySocket socket = new MemorySocket();
        socket.received = upload;
        try (AdminConnection connection = new AdminConnection(socket)) {
            new AdminActions(atHost, host, null).answer(request, operator, connection);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (request.action() != Action.STATUS) {
            time.note(operator + ": " + request.action() + " at host " + machine.id + ": "
                    + socket.sent.toString(UTF_8).strip());
        }
        return died.getAsBoolean() ? new byte[0] : socket.sent.toByteArray();
    }

    private static class MemorySocket extends Socket {
        final ByteArrayOutputStream sent = new ByteArrayOutputStream();
        InputStream received = InputStream.nullInputStream();

        @Override
        public InputStream getInputStream() {
            return received;
        }

        @Override
        public OutputStream getOutputStream() {
            return sent;
        }

        @Override
        public void setTcpNoDelay(boolean on) {}

        @Override
        public synchronized void setSoTimeout(int millis) {}
    }

    /** Makes the call when the client reads beyond the greeting. */
    private final class ClientSide extends MemorySocket {
        @Override
        public void connect(SocketAddress endpoint, int millis) {
            SimulatedHost machine = hosts.get(((InetSocketAddress) endpoint).getPort() - 1);
            InputStream reply = new InputStream() {
                private @Nullable InputStream bytes;

                private InputStream bytes() throws IOException {
                    if (bytes == null) {
                        bytes = new ByteArrayInputStream(call(machine, sent.toByteArray()));
                    }
                    return bytes;
                }

                @Override
                public int read() throws IOException {
                    return bytes().read();
                }

                @Override
                public int read(byte[] target, int from, int length) throws IOException {
                    return bytes().read(target, from, length);
                }
            };
            received = new SequenceInputStream(
                    new ByteArrayInputStream((AdminWire.GREETING + "\n").getBytes(UTF_8)), reply);
        }
    }
}
