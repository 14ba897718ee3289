package io.jangada.verify.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the preflight checks of a real kubeadm with Jangada as its external etcd. */
@Tag("release")
final class KubeadmTest {

    /**
     * With a fixed version, node name and socket, kubeadm contacts no download site, DNS or container runtime. It
     * rejects a loopback address for the API server, but does not contact that address.
     */
    private static final String CONFIGURATION = """
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: InitConfiguration
            localAPIEndpoint: {advertiseAddress: 192.0.2.1}
            nodeRegistration: {name: localhost, criSocket: "unix://FOLDER/absent.sock", imagePullPolicy: Never}
            ---
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: ClusterConfiguration
            kubernetesVersion: v1.34.3
            certificatesDir: FOLDER/pki
            etcd: {external: {endpoints: ["http://ENDPOINT"]}}
            """;

    @TempDir
    Path folder = Path.of("");

    @Test
    void theDefaultVersionIsAccepted() throws IOException {
        assertThat(preflight()).contains("validating the external etcd version").doesNotContain("ExternalEtcd");
    }

    @Test
    void anOldVersionIsRejected() throws IOException {
        assertThat(preflight("--reported-etcd-version=3.5.21")).containsPattern("ExternalEtcdVersion.*3\\.5\\.21");
    }

    /** Returns the output. Failed checks are warnings, because this machine is not prepared as a node. */
    private String preflight(String... flags) throws IOException {
        Optional<Path> kubeadm = KubeApiServer.program()
                .map(server -> server.resolveSibling("kubeadm"))
                .filter(Files::exists);
        assumeTrue(kubeadm.isPresent(), "kubeadm is not installed beside kube-apiserver; set KUBE_BIN to their folder");
        try (RealCluster cluster = RealCluster.start(1, 0, folder, List.of(flags))) {
            Path file = Files.writeString(
                    folder.resolve("kubeadm.yaml"),
                    CONFIGURATION
                            .replace("FOLDER", folder.toString())
                            .replace("ENDPOINT", cluster.endpoints().get(0)));
            // With this environment, kubeadm uses no proxy, and cannot run modprobe or systemctl.
            List<String> command = List.of(
                    "env",
                    "-i",
                    "PATH=" + folder,
                    "KUBEADM_INIT_DRYRUN_DIR=" + folder,
                    kubeadm.orElseThrow().toString(),
                    "init",
                    "phase",
                    "preflight",
                    "--dry-run",
                    "--ignore-preflight-errors=all",
                    "--v=1",
                    "--config=" + file);
            ChildProcess.Finished finished = ChildProcess.run(command, folder, "", Duration.ofMinutes(2));
            assertThat(finished.exitCode()).as(finished.output()).isZero();
            return finished.output();
        }
    }
}
