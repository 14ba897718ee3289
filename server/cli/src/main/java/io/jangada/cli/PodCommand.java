package io.jangada.cli;

import io.jangada.backup.store.ArchiveUrl;
import io.jangada.cli.backup.ArchiveRestore;
import io.jangada.cli.pod.FirstBackup;
import io.jangada.cli.pod.KubernetesApi;
import io.jangada.cli.pod.PodFolder;
import io.jangada.cli.pod.PodName;
import io.jangada.cli.pod.SurplusRemoval;
import io.jangada.server.command.ServerProcess;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code jangada pod}. */
@Command(
        name = "pod",
        description = {
            "Runs a server in a pod of a StatefulSet, as the Helm chart does.",
            "%nBefore the start, it founds or joins the cluster if the data folder is empty. It removes members when"
                    + " the StatefulSet shrinks. The server has the settings of --config and of the environment."
                    + " The other options describe the service of the cluster, and a user with the role root.%n"
        })
final class PodCommand extends ClientCommand {
    static final String NAME = "pod";

    @Option(names = "--config", paramLabel = "FILE", description = "YAML file with settings of the server.")
    private @Nullable Path file;

    @Option(
            names = "--founding-port",
            paramLabel = "PORT",
            defaultValue = "2382",
            description = "Port at which pods report that they have no data (default: ${DEFAULT-VALUE}).")
    private int foundingPort;

    @Option(
            names = "--service-account",
            paramLabel = "FOLDER",
            defaultValue = "/var/run/secrets/kubernetes.io/serviceaccount",
            description = "Files of the service account (default: ${DEFAULT-VALUE}).")
    private Path account = Path.of("");

    @Option(
            names = "--restore",
            paramLabel = "FILE|URL",
            description = "Backup or archive with which pod 0 founds the cluster, once, if no pod has data.")
    private @Nullable String backup;

    @Mixin
    private ArchiveRestore archive = new ArchiveRestore();

    @Override
    public Integer call() throws InterruptedException {
        if (foundingPort < 1 || foundingPort > 65_535) {
            throw new ConfigException("Cannot use --founding-port " + foundingPort + ": it must be from 1 to 65535.");
        }
        archive.check(backup != null && ArchiveUrl.isUrl(backup));
        FirstBackup first = backup == null ? null : new FirstBackup(backup, backupName(), archive);
        Settings fixed = new Settings();
        // Only PodFolder may found a cluster.
        fixed.put(Setting.INITIAL_CLUSTER_STATE, "existing", "jangada pod");
        ServerProcess process = ServerProcess.configure(file, fixed, System.getenv());
        ServerConfig config = process.config();
        PodName pod = PodName.parse(config.name())
                .filter(name -> config.advertisePeerUrl().host().startsWith(name + "."))
                .orElseThrow(() -> new ConfigException("Cannot run '" + config.name() + "' at "
                        + config.advertisePeerUrl() + " as a pod. Set name to the name of the pod, such as store-0, and"
                        + " initial-advertise-peer-urls to its DNS name, such as https://store-0.store-peers:2380."));
        KubernetesApi kubernetes = new KubernetesApi(apiServer(), account, pod.set());
        new PodFolder(pod, config, this::endpoints, kubernetes, foundingPort, first).prepare();
        SurplusRemoval removal = new SurplusRemoval(pod, this::endpoints, kubernetes);
        removal.begin();
        return process.run(removal::beforeStop);
    }

    private String backupName() {
        return Stream.of("--restore", "--time", "--revision", "--index", "--timeline")
                .flatMap(option -> valuesOf(option).stream())
                .collect(Collectors.joining(" "));
    }

    private static String apiServer() {
        String host = System.getenv("KUBERNETES_SERVICE_HOST");
        String port = System.getenv("KUBERNETES_SERVICE_PORT");
        if (host == null || port == null) {
            throw new ConfigException("Cannot find Kubernetes: KUBERNETES_SERVICE_HOST or KUBERNETES_SERVICE_PORT is"
                    + " not set. Outside a pod, use 'jangada server'.");
        }
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
