package io.jangada.backup.store;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Immutable objects with names such as {@code folder/object}. Thread-safe. All methods can block for long, and throw
 * {@link ArchiveException} if the store fails.
 */
public interface ObjectStore extends AutoCloseable {
    /**
     * Creates an object durably. Readers see all of it or nothing.
     *
     * @return false if an object with this name exists; it is unchanged then
     */
    boolean create(String name, ObjectContent content) throws IOException;

    /** Opens an object. Returns null if there is none with this name. The stream throws if its connection breaks. */
    @Nullable
    InputStream read(String name) throws IOException;

    /** Opens an object without its first bytes. */
    default @Nullable InputStream read(String name, long offset) throws IOException {
        InputStream in = read(name);
        return in == null ? null : ArrayInput.skipping(in, offset);
    }

    /**
     * Visits the objects and subfolders of a folder in the order of their names, page by page.
     *
     * @param folder empty, or a name that ends with a slash. A missing folder is empty
     * @param after only greater names are visited
     */
    void list(String folder, String after, Visitor visitor) throws IOException;

    /** Deletes an object if it exists. */
    void delete(String name) throws IOException;

    @Override
    void close();

    /** Receives the content of a folder. */
    @FunctionalInterface
    interface Visitor {
        /**
         * Returns whether the listing continues.
         *
         * @param name the name inside the folder; that of a subfolder ends with a slash
         */
        boolean visit(String name, long bytes) throws IOException;
    }
}
