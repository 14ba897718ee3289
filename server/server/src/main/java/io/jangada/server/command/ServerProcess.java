package io.jangada.server.command;

import io.jangada.server.JangadaServer;
import io.jangada.server.cluster.ServerEvents;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ConfigText;
import io.jangada.server.config.EnvironmentSource;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Settings;
import io.jangada.server.config.StartException;
import io.jangada.server.data.StartedFile;
import io.jangada.server.observe.ProcessLog;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start sequence of each process that runs a server: {@code jangada server}, {@code etcd} and {@code jangada pod}.
 *
 * <ol>
 *   <li>{@link ServerMain#prepare} configures the JVM.
 *   <li>A factory method of this class reads the settings, and configures the log and Netty's native code.
 *   <li>{@link #run} starts the server, reports its readiness, and stops it.
 * </ol>
 */
public final class ServerProcess {
    static final String CHECK = "Check the settings, certificates and keys, print the effective settings, and exit.";

    private static final Logger LOG = LoggerFactory.getLogger(ServerProcess.class);

    private final ServerConfig config;
    private final boolean likeEtcd;
    private final @Nullable String notifySocket;
    private final Optional<StartedFile> started;
    private final ProcessExit exit = new ProcessExit();
    private boolean printsEvents;

    private ServerProcess(ServerConfig config, Map<String, String> environment, boolean likeEtcd) {
        this.config = config;
        this.likeEtcd = likeEtcd;
        this.notifySocket = environment.get(SystemdNotification.VARIABLE);
        this.started = StartedFile.of(config, environment);
        LibraryDefaults.placeNativeCode(config.dataDir());
    }

    /** Configures this process with the settings of Jangada. */
    public static ServerProcess configure(@Nullable Path file, Settings flags, Map<String, String> environment) {
        Settings settings = ConfigReader.merge(file, flags, environment);
        ProcessLog.configure(LogSettings.of(settings));
        EnvironmentSource.logIgnored(environment);
        return new ServerProcess(ConfigReader.read(null, settings, Map.of()), environment, false);
    }

    /** Configures this process with the flags of etcd. It also logs the lines for which launchers of etcd wait. */
    static ServerProcess configureLikeEtcd(Map<String, String> flags, Map<String, String> environment) {
        return new ServerProcess(EtcdSettings.read(flags, environment, ProcessLog::configure), environment, true);
    }

    /** Checks a configuration, prints its settings, and returns the exit code. Opens no port, and changes no file. */
    static int check(ServerConfig config, PrintWriter out) {
        JangadaServer.checkFiles(config);
        ConfigText.effective(config).forEach(out::println);
        return ExitCode.OK;
    }

    public ServerConfig config() {
        return config;
    }

    /** Sets whether the server stops with its parent process, and prints its events for that process. */
    ServerProcess withParent(boolean exitWithParent, boolean printEvents) {
        if (exitWithParent) {
            exit.requestAtEndOfInput();
        }
        printsEvents = printEvents;
        return this;
    }

    /**
     * Runs the server until the process ends, and returns the exit code.
     *
     * @param beforeStop runs while the server still works. Two threads may call it, and it must block both
     */
    public int run(Runnable beforeStop) throws InterruptedException {
        return exit.run(this::start, beforeStop);
    }

    JangadaServer start() {
        started.ifPresent(file -> file.check(config));
        JangadaServer server = JangadaServer.start(config, new Events());
        started.filter(StartedFile::isChosen).ifPresent(file -> file.create(config));
        if (likeEtcd) {
            // This line of etcd 3.3 needs no leader. Cluster launchers start the next member after it.
            LOG.info("listening for client requests on {}", addresses());
        }
        return server;
    }

    /** Logs the lines of etcd 3.5 and 3.4. {@link JangadaServer} logs "ready to serve client requests". */
    private void logReadyLikeEtcd() {
        boolean secure = config.listenClientUrls().stream().anyMatch(HttpUrl::secure);
        // The end-to-end tests of etcd 3.4 wait for these two lines.
        LOG.info("published local member to cluster through raft");
        LOG.info(
                "enabled capabilities for version {} of the etcd API",
                config.limits().version().cluster());
        LOG.info("serving client traffic {}", secure ? "securely" : "insecurely, because no client URL uses https");
        LOG.info("serving {}client requests on {}", secure ? "" : "insecure ", addresses());
    }

    private String addresses() {
        return config.listenClientUrls().stream().map(HttpUrl::authority).collect(Collectors.joining(", "));
    }

    private void print(ProcessEvent event) {
        if (printsEvents) {
            PrintStream out = System.out;
            out.println(event.line());
            out.flush();
        }
    }

    private final class Events implements ServerEvents {
        @Override
        public void serving() {
            print(new ProcessEvent.Serving());
            if (likeEtcd) {
                logReadyLikeEtcd();
            }
            if (notifySocket != null) {
                SystemdNotification.ready(notifySocket);
            }
        }

        @Override
        public void leader(String leader, long term) {
            print(new ProcessEvent.Leader(leader, term));
        }

        @Override
        public void hasPeers() {
            started.filter(file -> !file.isChosen()).ifPresent(file -> file.create(config));
        }

        @Override
        public void removed() {
            exit.request(ExitCode.REMOVED);
        }

        @Override
        public void failed(Throwable cause) {
            exit.request(
                    cause instanceof StartException refused && !refused.isPassing()
                            ? ExitCode.CANNOT_START
                            : ExitCode.NODE_FAILED);
        }
    }
}
