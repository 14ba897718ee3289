package io.jangada.server.command;

import io.jangada.server.config.ApiVersion;
import io.jangada.server.config.ProductVersion;
import picocli.CommandLine;

/** The output of {@code --version}. */
public final class VersionText implements CommandLine.IVersionProvider {

    @Override
    public String[] getVersion() {
        return new String[] {
            "jangada " + ProductVersion.CURRENT,
            "speaks the etcd v3 API as " + ApiVersion.DEFAULT.server(),
            "Java " + Runtime.version() + " on " + System.getProperty("os.name") + " " + System.getProperty("os.arch")
        };
    }
}
