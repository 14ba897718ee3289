/** Periodic backups to a folder or S3. See {@link io.jangada.backup.scheduled.ScheduledBackups}. */
module io.jangada.backup.scheduled {
    requires transitive io.jangada.api;
    requires io.jangada.storage;
    requires io.jangada.transport;
    requires static transitive org.jspecify;
    requires org.slf4j;
    // Only for S3.
    requires static software.amazon.awssdk.auth;
    requires static software.amazon.awssdk.awscore;
    requires static software.amazon.awssdk.core;
    requires static software.amazon.awssdk.http;
    requires static software.amazon.awssdk.http.urlconnection;
    requires static software.amazon.awssdk.identity.spi;
    requires static software.amazon.awssdk.profiles;
    requires static software.amazon.awssdk.regions;
    requires static software.amazon.awssdk.services.s3;
    requires static software.amazon.awssdk.utils;

    exports io.jangada.backup.scheduled;
    exports io.jangada.backup.store to
            io.jangada.backup,
            io.jangada.server;
}
