package io.jangada.verify.stored;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.Jangada;
import io.jangada.remote.RemoteClient;
import io.jangada.remote.RemoteServer;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionStateMachine;
import io.jangada.transport.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The secret of the members, and the files that were derived from it. They protect nothing outside their fixture. */
final class SecretFiles {
    private SecretFiles() {}

    /** Returns the file of the members. The writer creates it with both forms of a secret, and that of the clients. */
    static Path ofMembers(Fixture fixture) throws IOException {
        Path file = fixture.folder().resolve("members.secret");
        if (!Files.exists(file)) {
            Secrets.create(file);
            Files.writeString(file, Files.readString(file) + "\n# The next secret\n" + "c0ffee42".repeat(8) + "\n");
            Secrets.deriveForClients(file, fixture.folder().resolve("client.secret"));
        }
        return file;
    }

    /** Returns the secrets that this release derives for administrators, and an answer to the stored client secret. */
    static List<String> content(Fixture fixture) throws IOException {
        Path admin = fixture.folder().resolve("admin.secret");
        Secrets.deriveForAdministrators(ofMembers(fixture), admin);
        List<String> content = new ArrayList<>(Files.readAllLines(admin));
        Files.delete(admin);
        var machine = new SessionStateMachine<>(new Lines(fixture), ResultCodec.TEXT);
        try (var node = fixture.alone(Jangada.builder(machine))
                        .inMemory()
                        .secret(ofMembers(fixture))
                        .start();
                RemoteServer server = RemoteServer.builder(node, ResultCodec.TEXT)
                        .queries(query -> query)
                        .start(Fixture.FREE_PORT);
                RemoteClient<String> client = RemoteClient.builder(
                                List.of("127.0.0.1:" + server.address().getPort()), ResultCodec.TEXT)
                        .secret(fixture.folder().resolve("client.secret"))
                        .connect()) {
            byte[] answer =
                    client.read("the client is accepted".getBytes(UTF_8)).join();
            content.add(new String(answer, UTF_8));
        }
        return content;
    }
}
