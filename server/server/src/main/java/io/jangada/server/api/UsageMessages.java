package io.jangada.server.api;

import io.grpc.Status;
import io.jangada.etcd.admin.UsageGroup;
import io.jangada.etcd.admin.UsageRequest;
import io.jangada.etcd.admin.UsageResponse;
import io.jangada.kv.StoreUsage;
import io.jangada.kv.UsageQuery;
import io.jangada.server.api.message.ByteStrings;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.net.ExplainedException;

/** Converts the messages of the call {@code Admin/Usage}. */
final class UsageMessages {
    private static final int DEFAULT_LIMIT = 20;

    /** The encoded size of a group without its name, and of the header. */
    private static final int NUMBERS_BYTES = 64;

    private UsageMessages() {}

    static UsageQuery query(UsageRequest request) {
        try {
            if (request.getSeparator().size() > 1) {
                throw new IllegalArgumentException(
                        "the separator has " + request.getSeparator().size() + " bytes. Use one");
            }
            if (request.getOrder() == UsageRequest.Order.UNRECOGNIZED) {
                throw new IllegalArgumentException(
                        "the order " + request.getOrderValue() + " is unknown. Upgrade the server");
            }
            return new UsageQuery(
                    ByteStrings.of(request.getPrefix()),
                    request.getSeparator().isEmpty()
                            ? (byte) '/'
                            : request.getSeparator().byteAt(0),
                    request.getDepth() == 0 ? 1 : request.getDepth(),
                    request.getLimit() == 0 ? DEFAULT_LIMIT : request.getLimit(),
                    UsageQuery.Order.valueOf(request.getOrder().name()));
        } catch (IllegalArgumentException e) {
            throw new ExplainedException(Status.INVALID_ARGUMENT.withDescription("etcdserver: " + e.getMessage()));
        }
    }

    /** Returns an upper bound for the size of the response: its groups, the total, and the other fields. */
    static long maxResponseBytes(UsageQuery query) {
        return (query.limit() + 2L) * (query.prefix().length() + UsageQuery.MAX_NAME_BYTES + NUMBERS_BYTES);
    }

    static UsageResponse response(KeyUsage.Result result, EtcdHeaders headers) {
        StoreUsage usage = result.usage();
        return UsageResponse.newBuilder()
                .setHeader(headers.at(usage.revision()))
                .addAllGroups(usage.groups().stream().map(UsageMessages::group).toList())
                .setGroupCount(usage.groupCount())
                .setTotal(group(usage.total()))
                .setWindowMillis(result.window().toMillis())
                .setStoppedAt(ByteStrings.of(usage.stoppedAt()))
                .build();
    }

    private static UsageGroup group(StoreUsage.Group group) {
        return UsageGroup.newBuilder()
                .setName(ByteStrings.of(group.name()))
                .setKeys(group.keys())
                .setBytes(group.bytes())
                .setHistoryVersions(group.historyVersions())
                .setHistoryBytes(group.historyBytes())
                .setWrites(group.writes())
                .build();
    }
}
