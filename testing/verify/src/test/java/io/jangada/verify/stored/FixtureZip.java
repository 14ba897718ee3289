package io.jangada.verify.stored;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** The zip file of a fixture. An entry omits the zeros at the end of its file, and has the length as its comment. */
final class FixtureZip {
    static final Path FOLDER = Path.of("src/test/resources/stored");

    private FixtureZip() {}

    static void pack(Fixture fixture) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(FOLDER.resolve(fixture.name() + ".zip")));
                Stream<Path> paths = Files.walk(fixture.folder())) {
            for (Path path : paths.sorted().skip(1).filter(FixtureZip::isData).toList()) {
                boolean isFolder = Files.isDirectory(path);
                byte[] bytes = isFolder ? new byte[0] : Files.readAllBytes(path);
                int length = bytes.length;
                while (length > 0 && bytes[length - 1] == 0) {
                    length--;
                }
                ZipEntry entry = new ZipEntry(fixture.folder().relativize(path) + (isFolder ? "/" : ""));
                entry.setComment(Integer.toString(bytes.length));
                zip.putNextEntry(entry);
                zip.write(bytes, 0, length);
            }
        }
    }

    /** Omits the diagnostics of RocksDB, which are larger than the data and describe the machine. */
    private static boolean isData(Path path) {
        return !path.getFileName().toString().matches("LOG(\\.old\\..*)?");
    }

    static void unpack(Fixture fixture) throws IOException {
        try (ZipFile zip = new ZipFile(FOLDER.resolve(fixture.name() + ".zip").toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                Path path = fixture.folder().resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(path);
                    continue;
                }
                try (InputStream bytes = zip.getInputStream(entry);
                        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                    file.write(bytes.readAllBytes());
                    file.setLength(Long.parseLong(requireNonNull(entry.getComment())));
                }
            }
        }
    }
}
