package io.jangada.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.server.net.ServerError;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamErrorsTest {
    private static final List<MethodDescriptor<?, ?>> STREAMS = List.of(
            WatchGrpc.getWatchMethod(),
            LeaseGrpc.getLeaseKeepAliveMethod(),
            ElectionGrpc.getObserveMethod(),
            MaintenanceGrpc.getSnapshotMethod());

    @Test
    void clientsReopenAStreamAfterAnErrorThatEtcdWouldNotSend() {
        for (MethodDescriptor<?, ?> stream : STREAMS) {
            assertReopened(stream, ServerError.NO_LEADER);
            assertReopened(stream, ServerError.TOO_MANY_REQUESTS);
            assertReopened(stream, ServerError.NO_SPACE);
        }
        STREAMS.subList(0, 3).forEach(stream -> assertReopened(stream, ServerError.CORRUPT));
    }

    @Test
    void theErrorsOfEtcdStay() {
        Status tooLarge = Status.RESOURCE_EXHAUSTED.withDescription("grpc: received message larger than max (2 vs. 1)");
        for (Status status : List.of(ServerError.NO_LEADER.status(), ServerError.INVALID_TOKEN.status(), tooLarge)) {
            assertThat(StreamErrors.forClient(WatchGrpc.getWatchMethod(), status, true))
                    .isSameAs(status);
        }
        Status noLeader = ServerError.NO_LEADER.status();
        assertThat(StreamErrors.forClient(KVGrpc.getPutMethod(), noLeader, false))
                .isSameAs(noLeader);
    }

    private static void assertReopened(MethodDescriptor<?, ?> stream, ServerError error) {
        Status sent = StreamErrors.forClient(stream, error.status(), false);
        assertThat(sent.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(sent.getDescription())
                .isNotEqualTo(error.text())
                .contains(error.text().replace("etcdserver: ", ""));
    }
}
