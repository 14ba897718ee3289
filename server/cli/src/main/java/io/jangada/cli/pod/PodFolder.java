package io.jangada.cli.pod;

import io.jangada.api.ClusterId;
import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FolderTree;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.Member;
import io.jangada.node.bootstrap.BootstrapRules;
import io.jangada.node.bootstrap.BootstrapRules.Action;
import io.jangada.node.bootstrap.BootstrapRules.Decision;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.cluster.Identity;
import io.jangada.server.cluster.MemberAddress;
import io.jangada.server.cluster.MemberChanges;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import io.jangada.server.data.ArchiveAtStart;
import io.jangada.server.data.IdentityFile;
import io.jangada.storage.device.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the data folder of a pod the identity of a member, before its server starts.
 *
 * <ul>
 *   <li>A folder with an identity keeps it, unless a majority of its cluster confirms that the member was removed.
 *   <li>For an empty folder, {@link BootstrapRules} decide whether the pod waits, joins, or founds a cluster.
 *   <li>Only that founder reads the backup. The other pods get its state from the cluster.
 *   <li>Kubernetes records the restore, so that the loss of all volumes does not bring that old state back.
 * </ul>
 *
 * @param backup the initial state of a new cluster; null for an empty store
 */
public record PodFolder(
        PodName pod,
        ServerConfig config,
        Supplier<List<ServerEndpoint>> endpoints,
        KubernetesApi kubernetes,
        int foundingPort,
        @Nullable FirstBackup backup) {
    private static final Logger LOG = LoggerFactory.getLogger(PodFolder.class);
    private static final String IDENTITY = ServerConfig.IDENTITY_FILE;
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    /** A killed start can leave a folder with native code. */
    private static final String NO_DATA = "LOCK|" + IDENTITY + "\\.tmp|lost\\+found|library-jangada-\\d+";

    /** The subfolder for a restore. While it exists without an identity, all data belongs to an unfinished restore. */
    private static final String RESTORING = "pod-restore.tmp";

    /**
     * Returns when the server can start, which can take any time.
     *
     * @throws StartException if the folder cannot be used
     */
    public void prepare() {
        try {
            Path folder = Path.of(RealDisk.open(config.dataDir()).location());
            Optional<Identity> known = new IdentityFile(folder).read();
            if (Files.exists(folder.resolve(RESTORING))) {
                if (known.isPresent()) {
                    FolderTree.delete(folder.resolve(RESTORING));
                } else {
                    LOG.info("deleting the files of an unfinished restore in {}", folder);
                    erase(folder, RESTORING);
                }
            }
            if (known.isPresent()) {
                if (!wasRemoved(known.get())) {
                    return;
                }
                LOG.info("the member in {} was removed from the cluster, so its data is deleted", folder);
                erase(folder, IDENTITY);
            }
            requireEmpty(folder);
            Identity[] identity = new Identity[1];
            EmptyPodPort port = new EmptyPodPort(config.listenPeerUrl().bareHost(), foundingPort, pod);
            try (port) {
                Attempts.repeat("become a member", FOREVER, () -> identity[0] = newMember());
            }
            boolean founds = !identity[0].initial().isNone();
            if (founds && backup != null) {
                restore(backup, folder);
            } else {
                if (founds) {
                    new ArchiveAtStart(config).requireEmpty("To restore it, set restore.url in the chart to that URL");
                }
                new IdentityFile(folder).write(identity[0]);
            }
        } catch (IOException e) {
            throw new StartException("cannot prepare the data folder " + config.dataDir() + ": " + e.getMessage(), e);
        }
    }

    private boolean wasRemoved(Identity known) {
        // The name of a pod determines its address, so it cannot change.
        if (!known.name().equals(config.name())) {
            throw new StartException("the data folder " + config.dataDir() + " belongs to the pod " + known.name()
                    + ". It was not changed. Mount the volume of " + config.name());
        }
        try (RunningCluster cluster = RunningCluster.at(endpoints.get())) {
            if (!new ClusterId(cluster.id()).equals(known.cluster())) {
                throw new StartException("the data folder " + config.dataDir() + " belongs to the cluster "
                        + known.cluster() + ", but the other pods run " + new ClusterId(cluster.id())
                        + ". It was not changed. To join them, delete the volume of this pod");
            }
            return cluster.members().stream()
                    .noneMatch(member -> member.getID() == known.self().value());
        } catch (IOException e) {
            // The majority may need this member.
            LOG.info("starting with the data of this pod, although {}", e.getMessage());
            return false;
        }
    }

    /** Writes the identity last, so that the next start repeats the restore after a crash. */
    private void restore(FirstBackup source, Path folder) throws IOException {
        Attempts.repeat("read the record of the restore", FOREVER, () -> requireUnused(source));
        Path staging = Path.of(RealDisk.open(folder.resolve(RESTORING)).location());
        RealDisk.open(folder).sync();
        Identity identity = source.restore(staging, config);
        for (Path content : data(staging)) {
            if (!content.endsWith(IDENTITY)) {
                DurableFiles.rename(content, folder.resolve(staging.relativize(content)));
            }
        }
        DurableFiles.syncFolder(staging);
        Attempts.repeat("record the restore", FOREVER, () -> kubernetes.recordRestore(source.name()));
        new IdentityFile(folder).write(identity);
        FolderTree.delete(staging);
    }

    private void requireUnused(FirstBackup source) throws IOException {
        if (kubernetes.wasRestored(source.name())) {
            throw new StartException("cannot restore " + source.name() + ": this cluster has already started from it"
                    + " once, so it can lack later writes. Set the restore values of the chart to the latest backup."
                    + " To restore this one again, run: kubectl patch configmap " + kubernetes.recordName()
                    + " -p '{\"data\":null}'");
        }
    }

    /** Deletes all data. The file with this name is the last one, so that the next start continues after a crash. */
    private static void erase(Path folder, String last) throws IOException {
        for (Path content : data(folder)) {
            if (!content.endsWith(last)) {
                FolderTree.delete(content);
            }
        }
        RealDisk.open(folder).sync();
        FolderTree.delete(folder.resolve(last));
    }

    private static void requireEmpty(Path folder) throws IOException {
        List<Path> data = data(folder);
        if (!data.isEmpty()) {
            throw new IOException("it has no file " + IDENTITY + ", but contains " + data.get(0)
                    + ". To join the other pods, delete the volume of this pod");
        }
    }

    private static List<Path> data(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> !String.valueOf(file.getFileName()).matches(NO_DATA))
                    .toList();
        }
    }

    private Identity newMember() throws IOException {
        int count = kubernetes.replicas();
        if (pod.ordinal() >= count) {
            throw new IOException("the StatefulSet has only " + count + " replicas");
        }
        PodReports reports = new PodReports(pod, count);
        BootstrapRules rules = new BootstrapRules(reports.ofEmpty(pod));
        RunningCluster cluster;
        try {
            cluster = RunningCluster.at(endpoints.get());
        } catch (IOException noCluster) {
            String domain =
                    config.advertisePeerUrl().host().substring(config.name().length());
            for (PodName other : reports.pods()) {
                if (other.equals(pod) || EmptyPodPort.isEmpty(other + domain, foundingPort, other)) {
                    rules.answered(other.toString(), reports.ofEmpty(other));
                } else {
                    rules.failed(other.toString(), other + " may have data");
                }
            }
            require(Action.BOOTSTRAP, rules.decide(""), noCluster.getMessage() + ", and ");
            return found();
        }
        try (cluster) {
            reports.ofOtherMembers(cluster).forEach(member -> rules.answered(member.address(), member));
            Decision decision = rules.decide("");
            require(Action.REQUEST_CHANGE, decision, "");
            return join(cluster, decision.basis().membersAt(config.name()));
        }
    }

    private static void require(Action action, Decision decision, String context) throws IOException {
        if (decision.action() != action) {
            throw new IOException(context + "this pod waits for " + decision.waitingFor());
        }
    }

    /** The names of a server's members are unique, so the previous member leaves first. */
    private Identity join(RunningCluster cluster, List<NodeId> previous) throws IOException {
        for (Member member : cluster.members()) {
            if (previous.contains(new NodeId(member.getID()))) {
                cluster.remove(member);
                LOG.info("removed the previous member of this pod ({})", Long.toHexString(member.getID()));
            }
        }
        NodeId self =
                NodeId.of(cluster.add(config.name(), config.advertisePeerUrl().toString()));
        LOG.info("joining the cluster as the new member {}", self);
        return new Identity(new ClusterId(cluster.id()), self, config.name(), config.clusterToken(), Membership.NONE);
    }

    /** The IDs are random, so that a volume of a previous cluster with the same names never passes for a member. */
    private Identity found() {
        LOG.info("founding a new cluster, because no pod has data");
        NodeId self = MemberChanges.newIdentity();
        MemberAddress address = new MemberAddress(config.name(), List.of(config.advertisePeerUrl()), List.of());
        return new Identity(
                new ClusterId(MemberChanges.newIdentity().value()),
                self,
                config.name(),
                config.clusterToken(),
                Membership.ofVoters(new TreeMap<>(Map.of(self, MemberInfo.at(address.text())))));
    }
}
