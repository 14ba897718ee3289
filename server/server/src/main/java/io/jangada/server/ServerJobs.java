package io.jangada.server;

import io.jangada.kv.model.KvResponse;
import io.jangada.server.api.call.Backend;
import io.jangada.server.auth.TokenUpkeep;
import io.jangada.server.cluster.AlarmUpkeep;
import io.jangada.server.cluster.AutoCompaction;
import io.jangada.server.cluster.ClusterRequests;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.DiskSpaceReclaimer;
import io.jangada.server.cluster.DivergenceCheck;
import io.jangada.server.cluster.HistoryRelief;
import io.jangada.server.cluster.IndexQuota;
import io.jangada.server.cluster.LeaseExpiry;
import io.jangada.server.cluster.MemberAddress;
import io.jangada.server.cluster.MemberAnnouncement;
import io.jangada.server.cluster.MovedMembers;
import io.jangada.server.cluster.RestoreUpkeep;
import io.jangada.server.config.HistoryLimit;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.SharedValues;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/**
 * The periodic jobs of a member.
 *
 * @param timers returns a timer for each job. The jobs end with their timers
 */
public record ServerJobs(Backend backend, ServerConfig config, Supplier<ScheduledExecutorService> timers) {
    /**
     * Starts the jobs. Some of them wait until the store is up to date.
     *
     * @param endStreams ends the watches of this member
     * @param ready runs when this member can execute reads and writes
     */
    public void begin(List<HttpUrl> clientUrls, Runnable endStreams, Runnable ready) {
        ClusterRequests<KvResponse> requests = backend.requests();
        ClusterView view = backend.clusterView();
        SharedValues shared = SharedValues.of(config);
        Supplier<MemberAddress> address = () -> new MemberAddress(
                config.name(),
                List.of(config.advertisePeerUrl()),
                clientUrls,
                MemberAddress.OWN_LEVEL,
                IndexQuota.announcement(backend.store()),
                shared.withCurrentFiles(config).text());
        Supplier<HistoryLimit> history = () -> view.settings().history(view.self(), config.history());
        DiskSpaceReclaimer reclaimer = DiskSpaceReclaimer.begin(backend.node(), backend.store());
        LeaseExpiry.begin(backend, timers.get());
        RestoreUpkeep.begin(backend, timers.get());
        new AutoCompaction(backend.node(), backend.store(), requests, timers.get(), history).begin();
        new TokenUpkeep(backend.access(), requests, timers.get()).begin();
        backend.damage().repeatSnapshots(backend.node(), timers.get());
        backend.rebuild().begin(timers.get()).thenRun(() -> {
            new DivergenceCheck(backend, timers.get(), backend.readPool().wholeStore())
                    .begin()
                    .thenRun(backend.rebuild()::compared);
            ready.run();
            new AlarmUpkeep(backend, timers.get(), reclaimer::setQuotaExceeded, endStreams).begin();
            HistoryRelief.begin(backend, timers.get(), reclaimer::setHistoryFillsDisk);
            new MemberAnnouncement(backend, timers.get(), address, new MovedMembers(config)).begin();
        });
    }
}
