package io.jangada.verify.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.jangada.etcd.rpc.AuthenticateRequest;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;

/**
 * Clients that try to fill the memory of a server or to block its threads, all at once and repeatedly. Most have the
 * token of a user who may use the keys under {@code app/}, because the server rejects their requests early otherwise.
 */
final class HostileClients {
    /** The key of a large value, which must exist. */
    static final ByteString LARGE_KEY = ByteString.copyFromUtf8("app/-large");

    /** The time for which a client keeps its connections after it has sent everything. */
    private static final long HOLD_SECONDS = 3;

    private final int port;
    private final String token;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Round> rounds = new ConcurrentLinkedQueue<>();
    private final Queue<Future<?>> results = new ConcurrentLinkedQueue<>();

    private interface Input {
        void send(Round round) throws IOException;
    }

    HostileClients(int port, String token) {
        this.port = port;
        this.token = token;
    }

    void start() {
        List<Input> inputs = List.of(
                Round::numbersWithExponents,
                round -> round.compressedRequests(""),
                round -> round.compressedRequests(token),
                Round::longLoginNames,
                Round::manySmallRequests,
                Round::overlappingWatches,
                round -> round.unfinishedMessages(""),
                round -> round.unfinishedMessages(token),
                Round::tinyFields,
                Round::unreadResponses,
                Round::canceledWrites,
                Round::unfinishedHeaders,
                Round::smallCalls,
                Round::oversizedRequests,
                Round::canceledReads);
        inputs.forEach(input -> results.add(threads.submit(() -> repeat(input))));
    }

    private Void repeat(Input input) throws IOException, InterruptedException {
        while (stopped.getCount() > 0) {
            Round round = new Round();
            rounds.add(round);
            try {
                input.send(round);
            } catch (IOException e) {
                // The server may close the connection of such a client.
            }
            boolean _ = stopped.await(HOLD_SECONDS, TimeUnit.SECONDS);
            round.close();
            rounds.remove(round);
        }
        return null;
    }

    /** Closes all connections, and throws an exception if a client has failed. */
    void stop() throws IOException, InterruptedException, ExecutionException {
        stopped.countDown();
        threads.shutdown();
        for (Round round : rounds) {
            round.close();
        }
        for (Future<?> result : results) {
            result.get();
        }
    }

    private static byte[] message(MessageLite request) {
        return prefixed(0, request.toByteArray());
    }

    private static byte[] prefixed(int compressed, byte[] content) {
        return ByteBuffer.allocate(5 + content.length)
                .put((byte) compressed)
                .putInt(content.length)
                .put(content)
                .array();
    }

    private static PutRequest put(int valueBytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("app/-"))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
    }

    /** One repetition of an input, with its connections. */
    private final class Round {
        private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();

        private Socket socket() throws IOException {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            sockets.add(socket);
            socket.setTcpNoDelay(true);
            if (stopped.getCount() == 0) {
                socket.close();
            }
            return socket;
        }

        private RawConnection connect() throws IOException {
            return new RawConnection(socket(), token, true);
        }

        private void http(String text) throws IOException {
            socket().getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        }

        void numbersWithExponents() throws IOException {
            for (int i = 0; i < 4; i++) {
                http("POST /v3/maintenance/alarm HTTP/1.1\r\nContent-Length: 26\r\n\r\n{\"memberID\":\"1e300000000\"}");
            }
        }

        /** Reads of a key of 1.5 MB. Every tenth one is complete. */
        void compressedRequests(String credentials) throws IOException {
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (OutputStream gzip = new GZIPOutputStream(packed)) {
                ByteString key = LARGE_KEY.concat(ByteString.copyFrom(new byte[1_500_000]));
                RangeRequest.newBuilder().setKey(key).build().writeTo(gzip);
            }
            RawConnection connection = new RawConnection(socket(), credentials, true);
            for (int i = 0; i < 500; i++) {
                connection.send(connection.begin("KV/Range"), prefixed(1, packed.toByteArray()), i % 10 == 0);
            }
        }

        void longLoginNames() throws IOException {
            RawConnection connection = new RawConnection(socket(), "", true);
            for (int i = 0; i < 30; i++) {
                int stream = connection.begin("Auth/Authenticate");
                AuthenticateRequest.Builder login = AuthenticateRequest.newBuilder();
                connection.send(
                        stream, message(login.setName(i + "n".repeat(2_000_000)).build()), true);
                connection.awaitEnd(stream);
            }
        }

        void manySmallRequests() throws IOException {
            byte[] request = message(put(16_300));
            for (RawConnection connection : List.of(connect(), connect())) {
                for (int i = 0; i < 4_000; i++) {
                    connection.send(connection.begin("KV/Put"), request, false);
                }
            }
        }

        void overlappingWatches() throws IOException {
            ByteArrayOutputStream requests = new ByteArrayOutputStream();
            for (int i = 0; i < 30_000; i++) {
                requests.writeBytes(message(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("app/" + i))
                                .setRangeEnd(ByteString.copyFromUtf8("app0")))
                        .build()));
            }
            RawConnection connection = connect();
            connection.send(connection.begin("Watch/Watch"), requests.toByteArray(), false);
        }

        void unfinishedMessages(String credentials) throws IOException {
            byte[] unfinished = Arrays.copyOf(prefixed(0, new byte[2_000_000]), 2_000_000);
            for (int i = 0; i < 200; i++) {
                RawConnection connection = new RawConnection(socket(), credentials, true);
                connection.send(connection.begin("Watch/Watch"), unfinished, false);
            }
        }

        void tinyFields() throws IOException {
            RawConnection connection = connect();
            for (int count : List.of(50_000, 50_000, 99_000, 1_000_000)) {
                List<Compare> compares = Collections.nCopies(count, Compare.getDefaultInstance());
                byte[] request =
                        message(TxnRequest.newBuilder().addAllCompare(compares).build());
                connection.send(connection.begin("KV/Txn"), request, true);
            }
        }

        void unreadResponses() throws IOException {
            RawConnection connection = new RawConnection(socket(), token, false);
            byte[] request = message(RangeRequest.newBuilder().setKey(LARGE_KEY).build());
            for (int i = 0; i < 200; i++) {
                connection.send(connection.begin("KV/Range"), request, true);
            }
        }

        void canceledWrites() throws IOException {
            RawConnection connection = connect();
            for (Map.Entry<Integer, Integer> sizeAndCount :
                    Map.of(1, 3_000, 1_000_000, 10).entrySet()) {
                byte[] request = message(put(sizeAndCount.getKey()));
                for (int i = 0; i < sizeAndCount.getValue(); i++) {
                    int stream = connection.begin("KV/Put");
                    connection.send(stream, request, true);
                    connection.cancel(stream);
                }
            }
        }

        /** Reads, writes and calls without a request, as fast as the server accepts them. */
        void smallCalls() throws IOException {
            byte[] write = message(put(0));
            byte[] read =
                    message(RangeRequest.newBuilder().setKey(put(0).getKey()).build());
            for (RawConnection connection : List.of(connect(), new RawConnection(socket(), token, false))) {
                for (int i = 0; i < 200; i++) {
                    connection.send(connection.begin("KV/Put"), write, true);
                    connection.send(connection.begin("KV/Range"), read, true);
                    connection.begin("KV/Put");
                }
            }
        }

        void oversizedRequests() throws IOException {
            RawConnection connection = connect();
            byte[] request = message(put(3 << 20));
            for (int i = 0; i < 10; i++) {
                int stream = connection.begin("KV/Put");
                connection.send(stream, request, true);
                connection.awaitEnd(stream);
            }
        }

        /** Reads of all large values. Every tenth one waits for its response. */
        void canceledReads() throws IOException {
            RawConnection connection = connect();
            byte[] request = message(RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("app/"))
                    .setRangeEnd(ByteString.copyFromUtf8("app0"))
                    .build());
            for (int i = 0; i < 50; i++) {
                int stream = connection.begin("KV/Range");
                connection.send(stream, request, true);
                if (i % 10 == 0) {
                    connection.awaitEnd(stream);
                } else {
                    connection.cancel(stream);
                }
            }
        }

        void unfinishedHeaders() throws IOException {
            for (int i = 0; i < 100; i++) {
                http("PRI * HT");
                http("GET /version HTTP/1.1\r\n"
                        + ("a:" + "b".repeat(i % 2 * 250) + "\r\n").repeat(i % 2 == 0 ? 12_000 : 250));
            }
        }

        void close() throws IOException {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
