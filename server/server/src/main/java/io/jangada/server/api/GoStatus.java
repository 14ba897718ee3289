package io.jangada.server.api;

import io.grpc.Status;
import java.util.Locale;

/** The text of a status as a Go program prints it. etcd sends such texts inside responses, and clients compare them. */
final class GoStatus {
    private GoStatus() {}

    static String text(Status status) {
        StringBuilder name = new StringBuilder();
        for (String word : status.getCode().name().split("_", -1)) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return "rpc error: code = " + name + " desc = " + status.getDescription();
    }
}
