package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.jangada.server.etcdfile.EtcdFolder;
import io.jangada.verify.process.EtcdProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends each kind of write to a real etcd, and combines the later log with the earlier database, as a crash does. The
 * restore must reject that database exactly if the request has changed something.
 */
@Tag("release")
final class RealEtcdLogTest {
    private static final String LOG = "member/wal/0000000000000000-0000000000000000.wal";

    /** A plus marks a change. The input of a command follows after a bar, with semicolons as line breaks. */
    private static final String STEPS = """
            + put a 1
            - del b
            - put b 1 --lease=7
            - put b --ignore-value
            - txn|mod("a") = "9";;put a 2;;get a;;
            - txn|value("b") = "";;put a 2;;del b;;
            + txn|value("a") > "1";;get a;;put b 2;;
            - txn|;put a 2;get a --rev=99;;;
            + del b --from-key
            - compact 3
            + lease grant 9000
            + lease revoke LEASE
            - lease revoke LEASE
            + lease grant 9000
            + put a 2 --lease=LEASE
            - auth enable
            + user add root:p
            - user add root:p
            + user add app:p
            - user grant-role app r
            + role add r
            - role add r
            + user grant-role app r
            + user grant-role root root
            - user grant-role root root
            + role grant-permission r write p --prefix
            - role revoke-permission r q
            + auth enable
            - put p1 1
            - put a 3 --user=app:p
            - put p1 1 --prev-kv --user=app:p
            - put p1 1 --lease=LEASE --user=app:p
            - lease revoke LEASE --user=app:p
            - role add s --user=app:p
            + put p1 1 --user=app:p
            - del a --from-key --user=app:p
            + del p --prefix --user=app:p
            + lease revoke LEASE --user=root:p
            - user delete root --user=root:p
            + user passwd app --interactive=false --user=root:p|q;
            + role revoke-permission r p --prefix --user=root:p
            + user revoke-role app r --user=root:p
            + role delete r --user=root:p
            + user delete app --user=root:p
            + auth disable --user=root:p
            """;

    @Test
    @Timeout(600)
    void exactlyTheWritesThatChangeSomethingAreMissed(@TempDir Path folder) throws IOException {
        Path program = EtcdProcess.program().orElseGet(() -> abort("etcd is not installed"));
        EtcdFolder copy = new EtcdFolder(folder.resolve("db"), Files.createDirectories(folder.resolve("member/wal")));
        try (EtcdProcess etcd = EtcdProcess.start(program, folder)) {
            Etcdctl ctl = new Etcdctl(folder, etcd.endpoints()).patient();
            String lease = "";
            boolean needsUser = false;
            saveDatabase(ctl, copy, false);
            for (String step : STEPS.lines().toList()) {
                String[] parts = (step.substring(2).replace("LEASE", lease) + "|").split("\\|", -1);
                String output = ctl.run(parts[1].replace(';', '\n'), Duration.ofMinutes(1), parts[0].split(" "))
                        .output();
                lease = output.contains("granted with") ? output.split(" ", -1)[1] : lease;
                needsUser = step.startsWith("+ auth") ? step.contains("enable") : needsUser;
                try (InputStream log = Files.newInputStream(folder.resolve("reference.etcd/" + LOG))) {
                    Files.write(folder.resolve(LOG), log.readNBytes(1 << 16));
                }
                assertThat(isComplete(copy)).as("%s: %s", step, output).isEqualTo(step.startsWith("-"));
                saveDatabase(ctl, copy, needsUser);
                assertThat(isComplete(copy)).as("a stop after %s", step).isTrue();
            }
        }
    }

    /** A backup without its digest equals the database after a normal stop. */
    private static void saveDatabase(Etcdctl ctl, EtcdFolder copy, boolean needsUser) throws IOException {
        List<String> words = List.of("snapshot", "save", copy.database().toString(), "--user=root:p");
        ctl.call(words.subList(0, needsUser ? 4 : 3).toArray(String[]::new));
        byte[] backup = Files.readAllBytes(copy.database());
        Files.write(copy.database(), Arrays.copyOf(backup, backup.length - 32));
    }

    private static boolean isComplete(EtcdFolder copy) {
        try {
            copy.requireComplete();
            return true;
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("only in etcd's log");
            return false;
        }
    }
}
