package io.jangada.server.cluster;

import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.server.config.HttpUrl;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces this member's name, client URLs, memory for the index and shared settings to the cluster with a membership
 * change, unless the membership already contains them. Retries with increasing pauses until this succeeds, and checks
 * again from time to time, because the membership and the files of the settings can change.
 */
public final class MemberAnnouncement {
    private static final Logger LOG = LoggerFactory.getLogger(MemberAnnouncement.class);

    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long LONGEST_PAUSE_MILLIS = 5_000;
    private static final int CHECK_SECONDS = 30;
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final ClusterView clusterView;
    private final MembershipRequests gateway;
    private final ClusterRequests<?> requests;
    private final ScheduledExecutorService timer;
    private final Supplier<MemberAddress> current;
    private final MovedMembers moved;
    private long pauseMillis = FIRST_PAUSE_MILLIS;

    public MemberAnnouncement(
            LocalMember member, ScheduledExecutorService timer, Supplier<MemberAddress> current, MovedMembers moved) {
        this.clusterView = member.clusterView();
        this.gateway = member.membership();
        this.requests = member.requests();
        this.timer = timer;
        this.current = current;
        this.moved = moved;
    }

    /** Announces this member if that is necessary, and schedules the next check. Call this on the timer's thread. */
    public void check() {
        Membership now = clusterView.currentMembership();
        MemberAddress wanted = current.get();
        if (!now.isMember(clusterView.self())) {
            later();
        } else if (!isKnown(now, wanted)) {
            MembershipRequests.Plan plan = at -> plan(at, wanted);
            gateway.change(plan, requests.deadlineAfter(LIMIT), timer).whenComplete((done, failure) -> {
                if (failure == null) {
                    LOG.info("announced this member's name and client URLs to the cluster");
                    checkAgain(now, CHECK_SECONDS);
                } else {
                    LOG.debug("cannot announce this member's name to the cluster yet", failure);
                    timer.execute(this::later);
                }
            });
        } else {
            checkAgain(now, CHECK_SECONDS);
        }
    }

    /** Schedules the next check for a change of the membership. The files of the settings are read less often. */
    private void checkAgain(Membership checked, int secondsLeft) {
        timer.schedule(
                () -> {
                    if (secondsLeft > 1 && clusterView.currentMembership().equals(checked)) {
                        checkAgain(checked, secondsLeft - 1);
                    } else {
                        check();
                    }
                },
                1,
                TimeUnit.SECONDS);
    }

    private boolean isKnown(Membership now, MemberAddress wanted) {
        return MemberAddress.tryParse(now.infoOf(clusterView.self()).address())
                .filter(known -> known.equals(describe(known, wanted)))
                .isPresent();
    }

    /**
     * Keeps the peer URLs of the membership, unless they have moved. The own one gets the scheme that is in use. The
     * URLs from before an update end when this member runs with a new one.
     */
    private MemberAddress describe(MemberAddress known, MemberAddress wanted) {
        HttpUrl own = wanted.peerUrls().get(0);
        List<HttpUrl> urls = moved.peerUrls(wanted.name(), known.peerUrls()).stream()
                .map(url -> url.hasAddressOf(own) ? own : url)
                .toList();
        return wanted.withPeerUrls(urls, moved.hasOwn(urls) ? List.of() : known.previousUrls());
    }

    private MembershipChange plan(MembershipAt now, MemberAddress wanted) {
        NodeId self = clusterView.self();
        MemberAddress known =
                MemberAddress.tryParse(now.membership().infoOf(self).address()).orElse(wanted);
        return MemberChanges.describe(now.membership(), self, describe(known, wanted));
    }

    /** Schedules the next check. The random part prevents members that start together from repeatedly conflicting. */
    private void later() {
        long jitter = new SplittableRandom(requests.clock().nanoTime()).nextLong(pauseMillis);
        timer.schedule(this::check, pauseMillis + jitter, TimeUnit.MILLISECONDS);
        pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
    }
}
