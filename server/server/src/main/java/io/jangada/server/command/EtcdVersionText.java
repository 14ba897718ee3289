package io.jangada.server.command;

import io.jangada.server.config.ApiVersion;
import io.jangada.server.config.ProductVersion;
import io.jangada.server.config.Setting;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;

/** The output of {@code etcd --version}. Scripts read the third word of the first line. */
record EtcdVersionText(CommandLine line, Map<String, String> environment) implements CommandLine.IVersionProvider {

    @Override
    public String[] getVersion() {
        String fallback = environment.getOrDefault("ETCD_REPORTED_ETCD_VERSION", ApiVersion.DEFAULT.server());
        return new String[] {
            "etcd Version: " + line.getParseResult().matchedOptionValue(Setting.REPORTED_ETCD_VERSION.flag(), fallback),
            "Git SHA: none, this is Jangada " + ProductVersion.CURRENT,
            "Go Version: none, Java " + Runtime.version(),
            "Go OS/Arch: " + System.getProperty("os.name").toLowerCase(Locale.ROOT) + "/"
                    + System.getProperty("os.arch")
        };
    }
}
