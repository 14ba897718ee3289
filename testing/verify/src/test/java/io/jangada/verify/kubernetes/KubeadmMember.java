package io.jangada.verify.kubernetes;

import static io.jangada.verify.kubernetes.KubeadmCertificates.AUTHORITY;
import static io.jangada.verify.kubernetes.KubeadmCertificates.STORE_CLIENT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A process of etcd or Jangada with the flags that kubeadm writes, and with mutual TLS for clients and peers. */
final class KubeadmMember implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final String name;
    private final Path folder;
    private final KubeadmCertificates certificates;
    private final int firstPort = FreePorts.takeRange(3);
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "ETCD_UNSUPPORTED_ARCH",
            System.getProperty("os.arch"),
            "JANGADA_JAVA_OPTS",
            "-Xmx512m " + ServerCommand.SHORT_RUN));
    private @Nullable ChildProcess process;

    KubeadmMember(String name, Path folder, KubeadmCertificates certificates) {
        this.name = name;
        this.folder = folder;
        this.certificates = certificates;
        certificates.issueForMember(name);
    }

    static String initialCluster(List<KubeadmMember> members) {
        return members.stream().map(one -> one.name + "=" + one.peerUrl()).collect(Collectors.joining(","));
    }

    String name() {
        return name;
    }

    Path dataFolder() {
        return folder.resolve(name + ".data");
    }

    String clientUrl() {
        return "https://127.0.0.1:" + firstPort;
    }

    String peerUrl() {
        return "https://127.0.0.1:" + (firstPort + 1);
    }

    private String metricsAddress() {
        return "127.0.0.1:" + (firstPort + 2);
    }

    /** Returns the flags that the start and the restore of this member have in common. */
    List<String> identityFlags(List<KubeadmMember> cluster) {
        return List.of(
                "--name=" + name,
                "--data-dir=" + dataFolder(),
                "--initial-advertise-peer-urls=" + peerUrl(),
                "--initial-cluster=" + initialCluster(cluster));
    }

    /** Turns on continuous backups for the next start. */
    void archiveTo(String url) {
        environment.put("ETCD_BACKUP_URL", url);
    }

    /** Returns the flags with which a client connects to this member. */
    List<String> clientFlags() {
        return List.of(
                "--endpoints=" + clientUrl(),
                "--cacert=" + certificates.certificate(AUTHORITY),
                "--cert=" + certificates.certificate(STORE_CLIENT),
                "--key=" + certificates.key(STORE_CLIENT));
    }

    void startEtcd() {
        start(List.of("etcd"), List.of(this), List.of());
    }

    /** Starts Jangada with the flags of kubeadm 1.34, of which etcd 3.4 lacks two. */
    void startJangada(List<KubeadmMember> cluster, String... more) {
        List<String> flags = new ArrayList<>(
                List.of("--feature-gates=InitialCorruptCheck=true", "--watch-progress-notify-interval=5s"));
        flags.addAll(List.of(more));
        start(StartScript.command("etcd"), cluster, flags);
    }

    private void start(List<String> program, List<KubeadmMember> cluster, List<String> more) {
        List<String> command = new ArrayList<>(program);
        command.addAll(identityFlags(cluster));
        command.addAll(List.of(
                "--advertise-client-urls=" + clientUrl(),
                "--listen-client-urls=" + clientUrl(),
                "--listen-metrics-urls=http://" + metricsAddress(),
                "--listen-peer-urls=" + peerUrl(),
                "--cert-file=" + certificates.certificate(name + "-server"),
                "--key-file=" + certificates.key(name + "-server"),
                "--client-cert-auth=true",
                "--trusted-ca-file=" + certificates.certificate(AUTHORITY),
                "--peer-cert-file=" + certificates.certificate(name + "-peer"),
                "--peer-key-file=" + certificates.key(name + "-peer"),
                "--peer-client-cert-auth=true",
                "--peer-trusted-ca-file=" + certificates.certificate(AUTHORITY),
                "--snapshot-count=10000"));
        command.addAll(more);
        process = ChildProcess.start(command, folder, environment, folder.resolve(name + ".log"));
    }

    /** Waits until the health check at the URL for metrics succeeds, as the kubelet does. */
    void awaitHealth() {
        ChildProcess running = requireNonNull(process);
        Waiting.until(
                name + " is healthy",
                LIMIT,
                () -> !running.isAlive() || HealthProbe.isHealthy(metricsAddress()),
                this::log);
        assertThat(running.isAlive()).as("%s runs:%n%s", name, log()).isTrue();
    }

    /** Sends SIGTERM and waits for the end of the process. */
    void stop() {
        ChildProcess running = requireNonNull(process);
        running.terminate();
        int _ = running.awaitExit(LIMIT);
    }

    /** Returns the output of all processes that this member has had. */
    String log() {
        return requireNonNull(process).log();
    }

    /** Runs etcdctl with this member as its endpoint. The command must succeed. Returns its output. */
    String etcdctl(String... arguments) {
        ChildProcess.Finished finished = tryEtcdctl(arguments);
        assertThat(finished.exitCode())
                .as("etcdctl %s: %s", String.join(" ", arguments), finished.output())
                .isZero();
        // It logs each request that it repeats.
        return finished.output().replaceAll("(?m)^\\{\"level\":.*\\R", "");
    }

    ChildProcess.Finished tryEtcdctl(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("env", "ETCDCTL_API=3", "etcdctl", "--dial-timeout=50s", "--command-timeout=50s"));
        command.addAll(clientFlags());
        command.addAll(List.of(arguments));
        return ChildProcess.run(command, folder, "", LIMIT);
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
