package io.jangada.bench.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ArchivedChange;
import io.jangada.backup.format.ObjectWriter;
import io.jangada.backup.format.RecordedHashes;
import io.jangada.bench.BenchFolder;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.PutRequest;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Measures the restore of a busy day from an S3 server in this process, which delays each answer. */
public final class RestoreCost {
    private static final int OBJECTS = 17_280;
    private static final int PUTS_PER_OBJECT = 10;
    private static final int PAGE_NAMES = 1_000;
    private static final String TIMELINE = "20250101T000000000Z-0000000000000001-00000001";
    private static final Instant START = Instant.parse("2025-01-01T00:00:00Z");

    private final ServerProgram server;
    private final KubernetesKeys keys = new KubernetesKeys(20_000, 512);
    private final NavigableMap<String, byte[]> objects = new TreeMap<>();
    private ArchivePoint end = new ArchivePoint(1, START.toEpochMilli(), 1, 1);

    private RestoreCost(ServerProgram server) {
        this.server = server;
    }

    /** Creates an archive, and restores it without and with the delay. The time includes the start of Java. */
    public static void run(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        RestoreCost archive = new RestoreCost(system.server());
        archive.addFullBackup();
        archive.addChanges(0);
        int count = settings.scaled(OBJECTS);
        for (int i = 0; i < count; i++) {
            archive.addChanges(PUTS_PER_OBJECT);
        }
        for (int delayMillis : List.of(0, 30)) {
            String row = Figures.count(count) + " objects, " + delayMillis + " ms for each request";
            figures.lower(row, "s", archive.restoreSeconds(settings.folder(), delayMillis));
        }
    }

    private void addFullBackup() throws IOException {
        ArchiveObject.Kind kind = ArchiveObject.Kind.FULL;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            store.batchApplied(1, 1);
            try (BackupState state = store.backup();
                    DataOutputStream out = ObjectWriter.begin(bytes, ArchiveKeys.NONE, TIMELINE, kind, end)) {
                out.writeLong(RecordedHashes.ofState(state));
                state.writeTo(out);
            }
        }
        objects.put(new ArchiveObject(TIMELINE, kind, end, end, 1, 0).path(), bytes.toByteArray());
    }

    private void addChanges(int puts) throws IOException {
        ArchiveObject.Kind kind = ArchiveObject.Kind.CHANGES;
        ArchivePoint from = end;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = ObjectWriter.begin(bytes, ArchiveKeys.NONE, TIMELINE, kind, from)) {
            for (long index = from.index() + 1; index <= from.index() + puts; index++) {
                end = new ArchivePoint(index, end.timeMillis() + 5_000 / puts, index, index);
                int number = (int) (index % keys.count());
                Bytes key = Bytes.wrap(KubernetesKeys.key(number).toByteArray());
                Bytes value = Bytes.wrap(keys.nextValue(number).toByteArray());
                byte[] command = KvCommands.encode(new PutRequest(key, value, 0, false, false, false));
                ArchivedChange.of(index, index, end.timeMillis(), Bytes.wrap(command))
                        .writeTo(out);
            }
            ArchivedChange.of(end.index(), end.revision(), end.timeMillis(), Bytes.EMPTY)
                    .writeTo(out);
            out.writeBoolean(false);
        }
        objects.put(new ArchiveObject(TIMELINE, kind, from, end, 1, 0).path(), bytes.toByteArray());
    }

    private double restoreSeconds(Path parent, int delayMillis) throws IOException, InterruptedException {
        // Otherwise Nagle's algorithm adds 40 ms to each answer.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        Path folder = BenchFolder.begin(parent);
        ScheduledExecutorService timer = Executors.newScheduledThreadPool(4);
        HttpServer store = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 128);
        store.setExecutor(request -> timer.schedule(request, delayMillis, TimeUnit.MILLISECONDS));
        store.createContext("/bucket", this::answer);
        store.start();
        try {
            Map<String, String> variables = Map.of(
                    "AWS_ENDPOINT_URL_S3",
                            "http://127.0.0.1:" + store.getAddress().getPort(),
                    "AWS_CONFIG_FILE", folder.resolve("no-profiles").toString(),
                    "AWS_ACCESS_KEY_ID", "bench",
                    "AWS_SECRET_ACCESS_KEY", "bench",
                    "AWS_EC2_METADATA_DISABLED", "true");
            long begin = System.nanoTime();
            String output =
                    server.run(variables, "snapshot", "restore", "s3://bucket", "--data-dir=" + folder.resolve("data"));
            Answers.require(output.contains("Restored revision " + end.revision()), "the restore is incomplete");
            return (System.nanoTime() - begin) / 1e9;
        } finally {
            store.stop(0);
            timer.shutdownNow();
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String query = exchange.getRequestURI().getQuery();
            byte[] found = query != null
                    ? page(query).getBytes(UTF_8)
                    : objects.get(exchange.getRequestURI().getPath().substring("/bucket/".length()));
            byte[] body = found != null ? found : "<Error><Code>NoSuchKey</Code></Error>".getBytes(UTF_8);
            exchange.sendResponseHeaders(found != null ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private String page(String query) {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : query.split("&")) {
            parameters.put(pair.replaceFirst("=.*", ""), pair.replaceFirst("[^=]*=?", ""));
        }
        String prefix = parameters.getOrDefault("prefix", "");
        String after = parameters.getOrDefault("continuation-token", prefix);
        StringBuilder xml = new StringBuilder("<ListBucketResult>");
        if (prefix.isEmpty()) {
            xml.append("<CommonPrefixes><Prefix>" + TIMELINE + "/</Prefix></CommonPrefixes>");
        }
        int names = 0;
        for (Map.Entry<String, byte[]> object :
                objects.subMap(after, false, prefix + "~", false).entrySet()) {
            String name = object.getKey();
            if (name.indexOf('/', prefix.length()) < 0) {
                xml.append("<Contents><Key>" + name + "</Key><Size>" + object.getValue().length + "</Size></Contents>");
                if (++names == PAGE_NAMES) {
                    xml.append("<NextContinuationToken>" + name + "</NextContinuationToken>");
                    break;
                }
            }
        }
        return xml + "<IsTruncated>" + (names == PAGE_NAMES) + "</IsTruncated></ListBucketResult>";
    }
}
