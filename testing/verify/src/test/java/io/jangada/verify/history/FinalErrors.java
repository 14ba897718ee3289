package io.jangada.verify.history;

import io.grpc.Status;

/**
 * The errors after which etcd's Go client and jetcd do not reopen a stream. The sources are {@code isHaltErr} and
 * {@code watchGRPCStream.run} in {@code client/v3} of etcd, and {@code WatchImpl.shouldReschedule} in jetcd.
 */
final class FinalErrors {
    private FinalErrors() {}

    static boolean isFinal(Status status) {
        return (status.getCode() != Status.Code.UNAVAILABLE && status.getCode() != Status.Code.INTERNAL)
                || "etcdserver: no leader".equals(status.getDescription());
    }
}
