import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.util.Environment;

/** Removes the native libraries of other platforms from the jars in its arguments. Needs RocksDB on the class path. */
public final class OnePlatform {
    private OnePlatform() {}

    public static void main(String[] jars) throws IOException {
        String rocksDb = "/" + Environment.getJniLibraryFileName("rocksdb");
        String zstd = (Environment.isMac() ? "/darwin/" : "/linux/") + System.getProperty("os.arch") + "/";
        for (String jar : jars) {
            try (FileSystem content = FileSystems.newFileSystem(Path.of(jar));
                    Stream<Path> files = Files.walk(content.getPath("/"))) {
                List<Path> all = files.filter(file -> file.toString().matches(".*\\.(so|dll|dylib|jnilib)"))
                        .toList();
                List<Path> others = all.stream()
                        .filter(file -> !file.startsWith(rocksDb) && !file.startsWith(zstd))
                        .toList();
                if (others.size() == all.size()) {
                    throw new IOException(jar + " has no native library for this platform. Build on Linux or macOS");
                }
                for (Path file : others) {
                    Files.delete(file);
                }
            }
        }
    }
}
