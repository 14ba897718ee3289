package io.jangada.bench.measure;

import static java.util.Objects.requireNonNull;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

/** Counts the work of running Java processes for each operation of a load. Each count runs the load once. */
public final class Counters {
    private final Processes processes;
    private final Path folder;
    private final Path agent;
    private boolean instrumented;

    /** @param folder an existing folder for temporary files */
    public Counters(Processes processes, Path folder) throws IOException {
        this.processes = processes;
        this.folder = folder.toAbsolutePath();
        this.agent = this.folder.resolve("agent.jar");
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.putValue("Manifest-Version", "1.0");
        main.putValue("Agent-Class", CountingAgent.class.getName());
        main.putValue("Can-Retransform-Classes", "true");
        main.putValue("Boot-Class-Path", "agent.jar " + jarOf(ClassReader.class) + " " + jarOf(ClassNode.class));
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(agent), manifest);
                InputStream code = CountingAgent.class.getResourceAsStream("CountingAgent.class")) {
            jar.putNextEntry(new JarEntry(CountingAgent.NAME + ".class"));
            requireNonNull(code).transferTo(jar);
        }
    }

    private static String jarOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation().getPath();
    }

    public double allocatedBytes(Processes.Execution load) throws IOException, InterruptedException {
        long before = read(new HashMap<>());
        double operations = load.run().operations();
        return (read(new HashMap<>()) - before) / operations;
    }

    /**
     * Returns the executed bytecodes by method, for the classes that were loaded at the first call. The processes stay
     * slow afterwards, so take the other counts first.
     */
    public Map<String, Double> bytecodes(Processes.Execution load) throws IOException, InterruptedException {
        if (!instrumented) {
            instrumented = true;
            for (ProcessHandle process : processes.handles()) {
                call(process, CountingAgent.INSTRUMENT);
            }
            load.run();
        }
        read(new HashMap<>());
        long operations = load.run().operations();
        Map<String, Double> methods = new HashMap<>();
        read(methods);
        methods.replaceAll((method, count) -> count / operations);
        return methods;
    }

    /** Adds the new bytecodes to the map, and returns the allocated bytes. */
    private long read(Map<String, Double> methods) throws IOException {
        Path file = folder.resolve("counts");
        long allocated = 0;
        for (ProcessHandle process : processes.handles()) {
            call(process, file.toString());
            List<String> lines = Files.readAllLines(file);
            allocated += Long.parseLong(lines.get(0));
            lines.stream()
                    .skip(1)
                    .map(line -> line.split(" ", 2))
                    .forEach(parts -> methods.merge(parts[1], Double.valueOf(parts[0]), Double::sum));
        }
        return allocated;
    }

    private void call(ProcessHandle process, String argument) throws IOException {
        try {
            VirtualMachine jvm = VirtualMachine.attach(Long.toString(process.pid()));
            try {
                jvm.loadAgent(agent.toString(), argument);
            } finally {
                jvm.detach();
            }
        } catch (AttachNotSupportedException | AgentLoadException | AgentInitializationException e) {
            throw new IOException("cannot load the counters into process " + process.pid() + ": " + e, e);
        }
    }
}
