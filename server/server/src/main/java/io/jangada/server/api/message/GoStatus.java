package io.jangada.server.api.message;

import io.grpc.Status;
import java.util.Locale;

/** The text of a status as a Go program prints it. etcd sends such texts inside responses, and clients compare them. */
public final class GoStatus {
    private GoStatus() {}

    public static String text(Status status) {
        StringBuilder name = new StringBuilder();
        for (String word : status.getCode().name().split("_", -1)) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return "rpc error: code = " + name + " desc = " + status.getDescription();
    }
}
