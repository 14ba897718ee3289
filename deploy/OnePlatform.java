import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.rocksdb.util.Environment;

/**
 * Shrinks the download of the installation in its argument, which includes a Java. Needs RocksDB on the class path.
 *
 * <ul>
 *   <li>Removes the native libraries of other platforms from the jars of RocksDB and Zstandard.
 *   <li>Moves the library of RocksDB to those of Java, where RocksDB looks first. So it needs no unpacked copy.
 *   <li>Stores the content of all jars uncompressed. Compressing them together saves a third.
 * </ul>
 */
public final class OnePlatform {
    private static final String ROCKS_DB = Environment.getJniLibraryFileName("rocksdb");
    private static final String ZSTD =
            (Environment.isMac() ? "darwin/" : "linux/") + System.getProperty("os.arch") + "/";

    private OnePlatform() {}

    public static void main(String[] args) throws IOException {
        Path home = Path.of(args[0]);
        List<Path> jars;
        try (Stream<Path> files = Files.walk(home.resolve("java"))) {
            jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
        for (Path jar : jars) {
            Path copy = Path.of(jar + ".new");
            rewrite(jar, copy, home.resolve("runtime/lib"));
            Files.move(copy, jar, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static void rewrite(Path jar, Path copy, Path libraries) throws IOException {
        boolean hasAllPlatforms = jar.getFileName().toString().matches("(rocksdbjni|zstd-jni)-.*");
        boolean found = false;
        try (ZipFile in = new ZipFile(jar.toFile());
                ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)))) {
            for (ZipEntry entry : in.stream().toList()) {
                String name = entry.getName();
                if (!hasAllPlatforms || !name.matches(".*\\.(so|dll|dylib|jnilib)")) {
                    store(in, entry, out);
                } else if (name.startsWith(ZSTD)) {
                    store(in, entry, out);
                    found = true;
                } else if (name.equals(ROCKS_DB)) {
                    String file = System.mapLibraryName(Environment.getJniLibraryName("rocksdb"));
                    Files.copy(in.getInputStream(entry), libraries.resolve(file));
                    found = true;
                }
            }
        }
        if (hasAllPlatforms && !found) {
            throw new IOException(jar + " has no native library for this platform. Build on Linux or macOS");
        }
    }

    private static void store(ZipFile in, ZipEntry entry, ZipOutputStream out) throws IOException {
        ZipEntry stored = new ZipEntry(entry);
        stored.setMethod(ZipEntry.STORED);
        stored.setCompressedSize(entry.getSize());
        out.putNextEntry(stored);
        in.getInputStream(entry).transferTo(out);
    }
}
