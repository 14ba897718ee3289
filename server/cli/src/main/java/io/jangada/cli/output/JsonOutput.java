package io.jangada.cli.output;

import com.google.gson.stream.JsonWriter;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.DeleteRangeResponse;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.etcd.rpc.StatusResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Responses as the JSON of etcdctl: keys and values in Base64, without fields that are zero or false. */
public final class JsonOutput {
    private JsonOutput() {}

    public static String put(PutResponse response) {
        return JsonLine.of(json -> {
            open(json, response.getHeader());
            if (response.hasPrevKv()) {
                json.name("prev_kv");
                keyValue(json, response.getPrevKv());
            }
            json.endObject();
        });
    }

    public static String range(RangeResponse response) {
        return JsonLine.of(json -> {
            open(json, response.getHeader());
            keyValues(json, "kvs", response.getKvsList());
            if (response.getMore()) {
                json.name("more").value(true);
            }
            number(json, "count", response.getCount());
            json.endObject();
        });
    }

    public static String delete(DeleteRangeResponse response) {
        return JsonLine.of(json -> {
            open(json, response.getHeader());
            number(json, "deleted", response.getDeleted());
            keyValues(json, "prev_kvs", response.getPrevKvsList());
            json.endObject();
        });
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
        open(json, response.getHeader());
        json.name("version").value(response.getVersion());
        number(json, "dbSize", response.getDbSize());
        unsigned(json, "leader", response.getLeader());
        unsigned(json, "raftIndex", response.getRaftIndex());
        unsigned(json, "raftTerm", response.getRaftTerm());
        unsigned(json, "raftAppliedIndex", response.getRaftAppliedIndex());
        number(json, "dbSizeInUse", response.getDbSizeInUse());
        if (response.getIsLearner()) {
            json.name("isLearner").value(true);
        }
        if (response.getErrorsCount() > 0) {
            JsonLine.texts(json, "errors", response.getErrorsList());
        }
        json.endObject();
    }

    /** Begins an object with the header of a response as its first field. */
    static void open(JsonWriter json, ResponseHeader header) throws IOException {
        json.beginObject().name("header").beginObject();
        json.name("cluster_id").value(JsonLine.unsigned(header.getClusterId()));
        unsigned(json, "member_id", header.getMemberId());
        number(json, "revision", header.getRevision());
        unsigned(json, "raft_term", header.getRaftTerm());
        json.endObject();
    }

    private static void keyValues(JsonWriter json, String name, List<KeyValue> kvs) throws IOException {
        if (!kvs.isEmpty()) {
            json.name(name).beginArray();
            for (KeyValue kv : kvs) {
                keyValue(json, kv);
            }
            json.endArray();
        }
    }

    private static void keyValue(JsonWriter json, KeyValue kv) throws IOException {
        json.beginObject().name("key").value(JsonLine.base64(kv.getKey()));
        number(json, "create_revision", kv.getCreateRevision());
        number(json, "mod_revision", kv.getModRevision());
        number(json, "version", kv.getVersion());
        if (!kv.getValue().isEmpty()) {
            json.name("value").value(JsonLine.base64(kv.getValue()));
        }
        number(json, "lease", kv.getLease());
        json.endObject();
    }

    private static void number(JsonWriter json, String name, long value) throws IOException {
        if (value != 0) {
            json.name(name).value(value);
        }
    }

    private static void unsigned(JsonWriter json, String name, long value) throws IOException {
        if (value != 0) {
            json.name(name).value(JsonLine.unsigned(value));
        }
    }
}
