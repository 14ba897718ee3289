package io.jangada.verify.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.transport.tls.TlsCredentials;
import io.jangada.transport.tls.TlsFiles;
import io.jangada.transport.x509.CertificateProfile;
import io.jangada.transport.x509.CertificateProfile.Use;
import io.jangada.transport.x509.KeyedCertificate;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.TreeRemoval;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the procedures of the manual on three members with TLS and users. The commands come from its pages. */
@Timeout(400)
@Tag("release")
final class ProceduresTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final ManualSection SETUP = ManualSection.of("README", "Start a cluster");
    private static final String START = "jangada server --config n1.yaml";
    private static final int[] ALL = {1, 2, 3};

    private final Path folder;
    private final ManualMachines machines;

    ProceduresTest(@TempDir Path folder) {
        this.folder = folder;
        this.machines = new ManualMachines(folder);
    }

    private void startCluster() throws IOException {
        startCluster(yaml -> yaml);
    }

    private void startCluster(UnaryOperator<String> settings) throws IOException {
        List<String> commands = SETUP.commands();
        runForAll(commands.subList(0, 3));
        for (int machine : ALL) {
            machines.configure(machine, settings.apply(yamlOf(machine)));
        }
        start(ALL);
        runOnce(commands.subList(3, commands.size()));
        machines.run(1, "jangada put greeting hello");
        awaitMembers(list -> !list.matches("(?s).* -\\R.*"));
    }

    @AfterEach
    void stopCluster() {
        machines.close();
    }

    @Test
    void membersAreAddedRemovedReplacedAndMoved() throws IOException {
        startCluster();
        join(4, runOnce(members("Add a member")), 4);
        runOnce(members("Remove a member"));
        erase(4);

        erase(3);
        join(3, runOnce(members("After a lost disk")), 3);

        machines.stop(3);
        String id = memberList()
                .lines()
                .filter(line -> line.contains(" n3 "))
                .findFirst()
                .orElseThrow()
                .strip()
                .split(" ", -1)[0];
        runOnce(members("Move a member to another address").stream()
                .map(command -> command.replace(" ID ", " " + id + " "))
                .toList());
        machines.configure(3, yamlOf(3).replace("10.0.0.3", "10.0.0.5"));
        start(3);

        join(4, runOnce(members("Replace a member")), 3);
        assertThat(memberList()).doesNotContain(" n3 ");
        assertGreeting();
    }

    @Test
    void newAddressesAndALostPasswordKeepTheData() throws IOException {
        startCluster();
        machines.stop(ALL);
        for (int machine : ALL) {
            machines.configure(machine, yamlOf(machine).replace("10.0.0.", "10.0.1."));
        }
        List<String> commands = members("All addresses change");
        runForAll(commands.subList(0, 2));
        machines.awaitServing();
        for (int machine : ALL) {
            String url = machines.real(1, "https://10.0.1." + machine + ":2380");
            Waiting.until(
                    url,
                    LIMIT,
                    () -> machines.tryTo(1, commands.get(2)).output().contains(url),
                    () -> "");
            machines.rename("10.0.0." + machine, "10.0.1." + machine);
        }
        machines.stop(ALL);
        start(ALL);
        runOnce(SETUP.commands().stream()
                .filter(line -> line.startsWith("export"))
                .toList());
        assertGreeting();

        Map<String, String> usual = Map.copyOf(machines.environment);
        machines.environment.clear();
        machines.password = "changed";
        machines.stop(1);
        runOnce(ManualSection.of("security", "Lost root password").commands());
        machines.stop(1);
        start(1);
        machines.environment.putAll(usual);
        assertThat(machines.tryTo(1, "jangada get greeting").output()).contains("authentication failed");
        machines.environment.put("JANGADA_PASSWORD", "changed");
        assertGreeting();
    }

    @Test
    void backupsAndARecoveryWorkWithoutAMajority() throws IOException {
        startCluster();
        runOnce(ManualSection.of("backups", "Save").commands());
        runOnce(ManualSection.of("backups", "Verify").commands());
        erase(2, 3);
        String status = "jangada status --endpoints 10.0.0.1:2379";
        Waiting.until(
                "no leader", LIMIT, () -> machines.tryTo(1, status).output().contains("no leader"), () -> "");
        assertThat(machines.tryTo(1, status).output()).contains(" n1 ");
        runOnce(ManualSection.of("backups", "Without a quorum").commands());

        machines.stop(1);
        runOnce(members("Lost quorum"));
        start(1);
        join(4, runOnce(members("Add a member")), 2);
        assertGreeting();

        erase(1, 4);
        runForAll(ManualSection.of("backups", "Restore").commands());
        start(ALL);
        assertGreeting();
    }

    @Test
    void expiredCertificatesAndTheAuthorityAreReplaced() throws IOException {
        startCluster();
        machines.stop(ALL);
        Path certs = folder.resolve("certs");
        KeyedCertificate authority = TlsCredentials.read(
                        new TlsFiles(certs.resolve("ca.crt"), certs.resolve("ca.key"), null, null))
                .own();
        for (String name : List.of("n1", "n2", "n3", "admin")) {
            KeyedCertificate expired = authority.issue(
                    CertificateProfile.tls(name, List.of("127.0.0.1"), Set.of(Use.SERVER, Use.CLIENT), LIMIT)
                            .withValidity(Instant.EPOCH, Instant.now().minus(LIMIT)));
            Files.writeString(certs.resolve(name + ".crt"), expired.certificatePem());
            Files.writeString(certs.resolve(name + ".key"), expired.keyPem());
        }
        runForAll(List.of(START));
        assertThat(machines.tryTo(1, "jangada get greeting").output()).contains("expired");
        runForAll(ManualSection.of("security", "Expired certificates").commands());
        machines.awaitServing();
        Waiting.until(
                "all ports have the new files",
                LIMIT,
                () -> machines.tryTo(1, "jangada status").exitCode() == 0,
                () -> "");
        assertGreeting();

        runForAll(ManualSection.of("security", "Certificate rotation").commands());
        for (String step : List.of("both.crt certs/ca.crt", "new/n?.* new/admin.* certs", "new/ca.crt certs")) {
            machines.run(1, "cp " + step);
            for (int machine : ALL) {
                machines.stop(machine);
                start(machine);
            }
            assertGreeting();
        }
    }

    @Test
    void aRunningClusterMovesToTlsAndIsUpgraded() throws IOException {
        startCluster(yaml -> yaml.replaceAll("https(://[\\d.]+:2380)", "http$1").replaceAll("(?m)^peer-.*\n", ""));
        assertThat(memberList()).contains("http://");
        for (String command :
                ManualSection.of("security", "Move a running cluster to TLS").commands()) {
            for (int machine : ALL) {
                machines.stop(machine);
                machines.configure(machine, yamlOf(machine));
                machines.run(machine, forMachine(machine, command));
                machines.awaitServing();
                assertGreeting();
            }
        }
        awaitMembers(list -> list.contains(" n3 ") && !list.contains("http://"));

        // All members run this version, so this checks only the commands.
        List<String> upgrade =
                ManualSection.of("../upgrading", "Upgrade a cluster").commands();
        runOnce(upgrade.subList(0, 2));
        for (int machine : ALL) {
            if (machine == 3) {
                machines.run(1, upgrade.get(4));
            }
            machines.stop(machine);
            machines.run(machine, forMachine(machine, upgrade.get(2)));
            machines.run(machine, forMachine(machine, upgrade.get(3)));
        }
        assertGreeting();
    }

    @Test
    void theDataMovesToEtcdAndBack() throws IOException {
        assumeTrue(EtcdProcess.program().isPresent(), "etcd is not installed");
        assumeTrue(EtcdProcess.programNamed("etcdctl").isPresent(), "etcdctl is not installed");
        startCluster();
        runOnce(List.of(
                "export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=https://10.0.0.1:2379 ETCDCTL_USER=root:PASSWORD",
                "export ETCDCTL_CACERT=certs/ca.crt ETCDCTL_CERT=certs/admin.crt ETCDCTL_KEY=certs/admin.key"));
        runOnce(ManualSection.of("monitoring", "Usage by prefix").commands());
        List<String> back =
                ManualSection.of("moving-from-etcd", "Move back to etcd").commands();
        assertThat(runOnce(back.subList(0, 2))).doesNotContain("log in");
        Files.writeString(folder.resolve("passwords.txt"), "root:" + machines.password);
        runOnce(ManualSection.of("moving-from-etcd", "Passwords").commands());
        erase(ALL);
        String tool = EtcdProcess.programNamed("etcdutl").isPresent() ? "etcdutl" : "etcdctl";
        String restore = back.get(2).replace("etcdutl", tool);
        runForAll(List.of(restore));

        List<String> move =
                ManualSection.of("moving-from-etcd", "Move to Jangada").commands();
        try (ChildProcess first = startEtcd(1);
                ChildProcess second = startEtcd(2)) {
            Waiting.until(
                    "etcd has the key",
                    LIMIT,
                    () -> machines.tryTo(1, "etcdctl get greeting").output().contains("hello"),
                    () -> first.log() + second.log());
            machines.run(1, "etcdctl put greeting hello-from-etcd");
            runForAll(move.subList(0, 2));
        }
        runForAll(move.subList(2, 3));
        machines.awaitServing();
        assertThat(machines.run(1, move.get(3))).containsPattern("\"revision\":\\d{13,14}\\b");
        assertThat(machines.run(1, "jangada get greeting")).contains("hello-from-etcd");
    }

    private ChildProcess startEtcd(int machine) {
        String flags = " --name n1 --data-dir /var/lib/etcd-new --listen-peer-urls https://10.0.0.1:2380"
                + " --listen-client-urls https://10.0.0.1:2379 --advertise-client-urls https://10.0.0.1:2379"
                + " --cert-file certs/n1.crt --key-file certs/n1.key --trusted-ca-file certs/ca.crt"
                + " --peer-cert-file certs/n1.crt --peer-key-file certs/n1.key --peer-trusted-ca-file certs/ca.crt";
        String command = EtcdProcess.program().orElseThrow() + machines.real(machine, forMachine(machine, flags));
        return ChildProcess.start(List.of(command.split(" ", -1)), folder, Map.of(), folder.resolve(machine + ".log"));
    }

    private static List<String> members(String heading) {
        return ManualSection.of("members", heading).commands();
    }

    /** Returns the text for n1 as it is for another member. The list of all members stays. */
    private static String forMachine(int machine, String text) {
        return text.replaceAll("\\bn1\\b(?!=)", "n" + machine)
                .replaceAll("(?<!n1=https://)(10\\.0\\.\\d)\\.1\\b", "$1." + machine);
    }

    private static String yamlOf(int machine) {
        return forMachine(machine, SETUP.yaml());
    }

    /** Runs the commands, and returns the output of the last one. */
    private String runOnce(List<String> commands) throws IOException {
        String output = "";
        for (String command : commands) {
            output = machines.run(1, command);
        }
        return output;
    }

    /** Runs the commands, and repeats those that name n1 for the other members. */
    private void runForAll(List<String> commands) throws IOException {
        for (String command : commands) {
            for (int machine : command.contains(" n1") ? ALL : new int[] {1}) {
                machines.run(machine, forMachine(machine, command));
            }
        }
    }

    private void start(int... numbers) throws IOException {
        for (int machine : numbers) {
            machines.run(machine, forMachine(machine, START));
        }
        machines.awaitServing();
    }

    private void erase(int... numbers) {
        for (int machine : numbers) {
            machines.stop(machine);
            TreeRemoval.remove(machines.dataOf(machine));
        }
    }

    /** Starts the configuration that a change has printed, and waits for this number of members, all voters. */
    private void join(int machine, String output, int voters) throws IOException {
        // The other commands expect the usual port and folder, which differ from the printed ones on one machine.
        machines.configure(
                machine,
                output.replaceAll("(?s).*on its machine:(.*)Check the paths.*", "$1")
                        .replaceAll("(listen-client-urls: https://)\\S+", "$110.0.0." + machine + ":2379")
                        .replaceAll("data-dir: .*", "data-dir: /var/lib/jangada"));
        start(machine);
        machines.awaitServing();
        awaitMembers(list -> !list.contains("learner")
                && list.lines().filter(line -> line.contains("https://")).count() == voters);
    }

    private String memberList() {
        return machines.tryTo(1, "jangada member list").output();
    }

    private void awaitMembers(Predicate<String> expected) {
        Waiting.until("the members have changed", LIMIT, () -> expected.test(memberList()), this::memberList);
    }

    private void assertGreeting() throws IOException {
        assertThat(machines.run(1, "jangada get greeting")).contains("hello");
    }
}
