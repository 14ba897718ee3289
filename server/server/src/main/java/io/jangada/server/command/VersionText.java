package io.jangada.server.command;

import io.jangada.server.api.ApiVersion;
import picocli.CommandLine;

/** The output of {@code --version}. */
public final class VersionText implements CommandLine.IVersionProvider {

    @Override
    public String[] getVersion() {
        return new String[] {
            "jangada " + number(),
            "speaks the etcd v3 API as " + ApiVersion.SERVER,
            "Java " + Runtime.version() + " on " + System.getProperty("os.name") + " " + System.getProperty("os.arch")
        };
    }

    /** Returns the version in the manifest of the jar. Classes that run from a folder have none. */
    public static String number() {
        String version = VersionText.class.getPackage().getImplementationVersion();
        return version == null ? "(not built as a jar)" : version;
    }
}
