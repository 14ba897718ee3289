package io.jangada.transport.tls;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The bytes of {@link TlsFiles} at one time. */
record TlsFileContents(
        PemFile certificates,
        PemFile key,
        @Nullable PemFile authorities,
        @Nullable PemFile revocations) {

    static TlsFileContents read(TlsFiles files) throws IOException {
        return new TlsFileContents(
                PemFile.read(files.certificates()),
                PemFile.read(files.key()),
                readIfSet(files.authorities()),
                readIfSet(files.revocations()));
    }

    private static @Nullable PemFile readIfSet(@Nullable Path path) throws IOException {
        return path == null ? null : PemFile.read(path);
    }

    boolean sameAs(@Nullable TlsFileContents other) {
        return other != null
                && certificates.sameContent(other.certificates)
                && key.sameContent(other.key)
                && same(authorities, other.authorities)
                && same(revocations, other.revocations);
    }

    private static boolean same(@Nullable PemFile one, @Nullable PemFile other) {
        return one == null ? other == null : other != null && one.sameContent(other);
    }
}
