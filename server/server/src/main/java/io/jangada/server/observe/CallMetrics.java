package io.jangada.server.observe;

import static io.jangada.server.observe.MetricsText.label;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.measure.MethodCounts;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Writes the metrics of the clients' calls with the names, labels and meanings of etcd. */
record CallMetrics(CallCounts calls, MetricsText text) {
    /** The names that gRPC for Go gives the status codes, in the order of their values. */
    private static final List<String> CODES = List.of(
            "OK",
            "Canceled",
            "Unknown",
            "InvalidArgument",
            "DeadlineExceeded",
            "NotFound",
            "AlreadyExists",
            "PermissionDenied",
            "ResourceExhausted",
            "FailedPrecondition",
            "Aborted",
            "OutOfRange",
            "Unimplemented",
            "Internal",
            "Unavailable",
            "DataLoss",
            "Unauthenticated");

    void write() {
        // A rate misses the first increment of a series, so the common methods have theirs before the first call.
        Stream.of(KVGrpc.getServiceDescriptor(), WatchGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .forEach(calls::of);
        Map<String, MethodCounts> methods = new TreeMap<>();
        calls.methods().forEach((method, counts) -> methods.put(labelsOf(method), counts));
        methods.forEach((labels, counts) ->
                text.counter("grpc_server_started_total", labels, "Calls that have begun", counts.started()));
        methods.forEach(this::writeEnded);
        methods.forEach((labels, counts) ->
                text.histogram("grpc_server_handling_seconds", labels, "Duration of calls", counts.durations()));
        text.counter("etcd_network_client_grpc_received_bytes_total", "Bytes of requests", calls.receivedBytes());
        text.counter("etcd_network_client_grpc_sent_bytes_total", "Bytes of responses", calls.sentBytes());
        text.counter(
                "etcd_mvcc_range_total",
                "Calls of Range",
                calls.of(KVGrpc.getRangeMethod()).started());
        text.counter(
                "etcd_mvcc_txn_total",
                "Calls of Txn",
                calls.of(KVGrpc.getTxnMethod()).started());
        text.gauge(
                "etcd_debugging_mvcc_watch_stream_total",
                "Open calls of Watch",
                calls.of(WatchGrpc.getWatchMethod()).open());
        text.counter("jangada_slow_requests_total", "Calls that took longer than --slow-request", calls.slowCount());
    }

    private void writeEnded(String labels, MethodCounts counts) {
        for (Status.Code code : Status.Code.values()) {
            text.counter(
                    "grpc_server_handled_total",
                    label("grpc_code", CODES.get(code.value())) + "," + labels,
                    "Calls that have ended",
                    counts.ended(code));
        }
    }

    private static String labelsOf(MethodDescriptor<?, ?> method) {
        String type = switch (method.getType()) {
            case UNARY -> "unary";
            case CLIENT_STREAMING -> "client_stream";
            case SERVER_STREAMING -> "server_stream";
            case BIDI_STREAMING, UNKNOWN -> "bidi_stream";
        };
        return String.join(
                ",",
                label("grpc_method", String.valueOf(method.getBareMethodName())),
                label("grpc_service", String.valueOf(method.getServiceName())),
                label("grpc_type", type));
    }
}
