package io.jangada.cli.output;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.Message;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.rpc.StatusResponse;
import java.io.IOException;
import java.util.Map;

/** Responses as the JSON of etcdctl: keys and values in Base64, without fields that are zero or false. */
public final class JsonOutput {
    /** The printed fields of a status, in their order. Programs read the output, so it must stay the same. */
    private static final String[] STATUS_FIELDS = {
        "header",
        "version",
        "dbSize",
        "leader",
        "raftIndex",
        "raftTerm",
        "raftAppliedIndex",
        "dbSizeInUse",
        "isLearner",
        "errors"
    };

    private JsonOutput() {}

    /** Returns a response in one line. */
    public static String of(Message response) {
        return JsonLine.of(json -> JsonLine.value(json, response));
    }

    /** Returns the status and state of several servers by endpoint. Servers other than Jangada have no state. */
    public static String statuses(Map<String, StatusResponse> statuses, Map<String, StateResponse> states) {
        return JsonLine.of(json -> {
            json.beginArray();
            for (Map.Entry<String, StatusResponse> entry : statuses.entrySet()) {
                json.beginObject().name("Endpoint").value(entry.getKey()).name("Status");
                status(json, entry.getValue());
                StateResponse state = states.get(entry.getKey());
                if (state != null) {
                    json.name("State");
                    MemberJson.state(json, state);
                }
                json.endObject();
            }
            json.endArray();
        });
    }

    private static void status(JsonWriter json, StatusResponse response) throws IOException {
        json.beginObject();
        for (String name : STATUS_FIELDS) {
            JsonLine.field(json, response, StatusResponse.getDescriptor().findFieldByName(name));
        }
        json.endObject();
    }
}
