package io.jangada.defects;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Loads a copy of our classes in which some source files are changed and compiled again. The copy shares no state with
 * the original classes.
 */
public final class DefectiveCopy extends ClassLoader {
    private static final String OURS = "io.jangada.";
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path TARGET = Path.of("target", "defects");
    private static final JavaCompiler COMPILER = compiler();
    private static final StandardJavaFileManager FILES =
            COMPILER.getStandardFileManager(null, null, StandardCharsets.UTF_8);

    private final Path classes;

    private DefectiveCopy(Path classes) {
        super(DefectiveCopy.class.getClassLoader());
        this.classes = classes;
    }

    /** Creates a copy with the changes in this text, whose format {@link Edit#parse} defines. */
    public static DefectiveCopy withEdits(String name, String edits) {
        return of(name, Edit.parse(name, edits));
    }

    /** Throws an exception unless each change in this text matches the source code. Compiles nothing. */
    public static void requireMatch(String name, String edits) throws IOException {
        try {
            edited(Edit.parse(name, edits));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("cannot plant " + name + ": " + e.getMessage(), e);
        }
    }

    /** Creates a copy with these changes, compiled in a folder with this name. */
    public static DefectiveCopy of(String name, List<Edit> edits) {
        Path sources = TARGET.resolve(name).resolve("sources");
        Path classes = TARGET.resolve(name).resolve("classes");
        try {
            deleteAll(TARGET.resolve(name));
            Files.createDirectories(classes);
            compile(name, write(edits, sources), classes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new DefectiveCopy(classes);
    }

    private static void deleteAll(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> all = Files.walk(folder)) {
                for (Path each : all.sorted((a, b) -> b.compareTo(a)).toList()) {
                    Files.delete(each);
                }
            }
        }
    }

    /** Returns the changed texts by the paths of their files. */
    private static Map<String, String> edited(List<Edit> edits) throws IOException {
        Map<String, String> edited = new LinkedHashMap<>();
        for (Edit edit : edits) {
            String present = edited.get(edit.file());
            edited.put(
                    edit.file(), edit.applyTo(present == null ? Files.readString(ROOT.resolve(edit.file())) : present));
        }
        return edited;
    }

    private static List<Path> write(List<Edit> edits, Path folder) throws IOException {
        List<Path> written = new ArrayList<>();
        for (Map.Entry<String, String> each : edited(edits).entrySet()) {
            Path file = folder.resolve(each.getKey());
            Files.createDirectories(file.getParent());
            written.add(Files.writeString(file, each.getValue()));
        }
        return written;
    }

    /** Compiles one defect at a time, so that all of them share the file manager and its index of the class path. */
    private static synchronized void compile(String name, List<Path> sources, Path classes) throws IOException {
        FILES.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(classes));
        StringWriter errors = new StringWriter();
        List<String> options = List.of("-proc:none", "-nowarn");
        if (!COMPILER.getTask(errors, FILES, null, options, null, FILES.getJavaFileObjectsFromPaths(sources))
                .call()) {
            throw new IllegalArgumentException("the defect " + name + " does not compile:\n" + errors);
        }
    }

    private static JavaCompiler compiler() {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalStateException(
                    "cannot compile the defects: this Java has no compiler; run the tests with a JDK");
        }
        return compiler;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OURS)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? define(name) : loaded;
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        String path = name.replace('.', '/') + ".class";
        Path edited = classes.resolve(path);
        try (InputStream in = Files.exists(edited)
                ? Files.newInputStream(edited)
                : getParent().getResourceAsStream(path)) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /** Calls a static method of the copy of this class, and returns its result. */
    public String call(Class<?> type, String method, String argument) {
        try {
            Method called = Class.forName(type.getName(), true, this).getDeclaredMethod(method, String.class);
            called.setAccessible(true);
            return String.valueOf(called.invoke(null, argument));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot call " + method + " in the copy: " + e.getCause(), e);
        }
    }
}
