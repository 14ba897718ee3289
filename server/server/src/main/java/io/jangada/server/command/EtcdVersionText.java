package io.jangada.server.command;

import io.jangada.server.api.ApiVersion;
import io.jangada.server.config.ProductVersion;
import java.util.Locale;
import picocli.CommandLine;

/** The output of {@code etcd --version}. Scripts read the third word of the first line. */
final class EtcdVersionText implements CommandLine.IVersionProvider {

    @Override
    public String[] getVersion() {
        return new String[] {
            "etcd Version: " + ApiVersion.SERVER,
            "Git SHA: none, this is Jangada " + ProductVersion.CURRENT,
            "Go Version: none, Java " + Runtime.version(),
            "Go OS/Arch: " + System.getProperty("os.name").toLowerCase(Locale.ROOT) + "/"
                    + System.getProperty("os.arch")
        };
    }
}
