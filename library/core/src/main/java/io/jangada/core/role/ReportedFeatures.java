package io.jangada.core.role;

import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import io.jangada.core.step.Event;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/**
 * The {@linkplain PeerFeature features} of other nodes, as of their latest connections. This is the only record of the
 * formats that peers can read.
 *
 * <p>A feature is unknown if the peer has not connected, or if the transport does not report that feature. Then both
 * {@link #has} and {@link #lacks} return false, so the caller chooses the default.
 */
final class ReportedFeatures {
    private final Map<NodeId, Map<PeerFeature, Boolean>> reports = new HashMap<>();

    /** Records the features in an event. Has no effect if the event reports none. */
    void observe(Event event) {
        if (event instanceof Event.PeerFeatures report) {
            for (PeerFeature feature : PeerFeature.values()) {
                record(report.peer(), feature, report.features().contains(feature));
            }
        } else if (event instanceof Event.PeerConnected connected) {
            record(connected.peer(), PeerFeature.GROUP_IDENTITY, connected.readsIdentity());
        } else if (event instanceof Event.PeerVersion version) {
            record(version.peer(), PeerFeature.WITNESSES, version.readsWitnesses());
        }
    }

    private void record(NodeId peer, PeerFeature feature, boolean supported) {
        reports.computeIfAbsent(peer, unused -> new EnumMap<>(PeerFeature.class))
                .put(feature, supported);
    }

    /** Returns whether the peer is known to have the feature. */
    boolean has(NodeId peer, PeerFeature feature) {
        return reports.getOrDefault(peer, Map.of()).getOrDefault(feature, false);
    }

    /** Returns whether the peer is known to lack the feature. */
    boolean lacks(NodeId peer, PeerFeature feature) {
        return !reports.getOrDefault(peer, Map.of()).getOrDefault(feature, true);
    }

    /** Returns whether the transport has reported this feature, or its absence, for any peer. */
    boolean isReported(PeerFeature feature) {
        for (Map<PeerFeature, Boolean> report : reports.values()) {
            if (report.containsKey(feature)) {
                return true;
            }
        }
        return false;
    }
}
