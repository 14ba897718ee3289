package io.jangada.cli.output;

import io.jangada.server.data.BackupHeader;
import io.jangada.server.data.BackupInfo;

/** The description of a backup. The first four names, and those in JSON, are etcdctl's where it has the same value. */
public final class BackupReport {
    private BackupReport() {}

    public static TextTable table(BackupInfo info) {
        long compacted = info.state().compactRevision();
        TextTable table = new TextTable("revision", Long.toString(info.header().revision()));
        table.row("keys", Long.toString(info.state().keys()));
        table.row("size", info.fileBytes() + " bytes");
        table.row("hash", Long.toHexString(info.fingerprint()));
        table.row("compacted", compacted < 0 ? "never" : "at revision " + compacted);
        table.row("entry", info.header().index() + " of term " + info.header().term());
        table.row(
                "saved from",
                switch (info.format()) {
                    case JANGADA ->
                        "member " + info.header().member() + " of cluster "
                                + info.header().cluster();
                    case ETCD_BACKUP -> "a server, in the format of etcd";
                    case ETCD_DATABASE -> "the data folder of an etcd member";
                });
        if (!info.state().members().isEmpty()) {
            table.row("members", info.state().members());
        }
        table.row("memory", info.memory().text());
        return table;
    }

    public static String json(BackupInfo info) {
        BackupHeader header = info.header();
        return JsonLine.of(json -> {
            json.beginObject();
            json.name("hash").value(JsonLine.unsigned(info.fingerprint()));
            json.name("revision").value(header.revision());
            json.name("totalKey").value(info.state().keys());
            json.name("totalSize").value(info.fileBytes());
            json.name("compactRevision").value(info.state().compactRevision());
            json.name("raftIndex").value(header.index());
            json.name("raftTerm").value(header.term());
            json.name("cluster_id").value(JsonLine.unsigned(header.cluster().value()));
            json.name("member_id").value(JsonLine.unsigned(header.member().value()));
            if (!info.state().members().isEmpty()) {
                json.name("members").value(info.state().members());
            }
            json.name("indexBytes").value(info.memory().indexBytes());
            json.name("memoryBytes").value(info.memory().serverBytes());
            json.endObject();
        });
    }
}
