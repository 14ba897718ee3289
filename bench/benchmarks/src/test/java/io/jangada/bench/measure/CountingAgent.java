package io.jangada.bench.measure;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Counts the executed bytecodes of each method. {@link Counters} loads it into a running process. */
public final class CountingAgent implements ClassFileTransformer {
    static final String INSTRUMENT = "instrument";
    static final String NAME = "io/jangada/bench/measure/CountingAgent";

    /** Two threads that run one method at the same instant can lose a count. Atomic counts would change the batches. */
    private static final long[] COUNTS = new long[1 << 21];

    private static final List<String> METHODS = new ArrayList<>();
    private static final Pattern COUNTED = Pattern.compile("(?!org/objectweb|java/lang/in|jdk/|sun/in|" + NAME + ").*");

    private CountingAgent() {}

    /**
     * Starts to count if the argument is {@link #INSTRUMENT}. Otherwise writes to this file the bytes that the process
     * has allocated, and then a line for each method that has run since the previous call.
     */
    public static void agentmain(String argument, Instrumentation jvm) throws IOException, UnmodifiableClassException {
        if (argument.equals(INSTRUMENT)) {
            Class<?>[] loaded = Arrays.stream(jvm.getAllLoadedClasses())
                    .filter(jvm::isModifiableClass)
                    .filter(type ->
                            COUNTED.matcher(type.getName().replace('.', '/')).matches())
                    .toArray(Class<?>[]::new);
            CountingAgent agent = new CountingAgent();
            jvm.addTransformer(agent, true);
            instrument(jvm, loaded);
            jvm.removeTransformer(agent);
            return;
        }
        long[] counts = Arrays.copyOf(COUNTS, METHODS.size());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        List<String> lines = new ArrayList<>();
        lines.add(Long.toString(Arrays.stream(threads.getThreadAllocatedBytes(threads.getAllThreadIds()))
                        .sum()
                - threads.getCurrentThreadAllocatedBytes()));
        for (int method = 0; method < counts.length; method++) {
            if (counts[method] > 0) {
                lines.add(counts[method] + " " + METHODS.get(method));
            }
        }
        Files.write(Path.of(argument), lines);
        System.arraycopy(new long[counts.length], 0, COUNTS, 0, counts.length);
    }

    /** Omits the classes that Java cannot redefine, such as those that name a missing library. */
    private static void instrument(Instrumentation jvm, Class<?>[] classes) throws UnmodifiableClassException {
        try {
            jvm.retransformClasses(classes);
        } catch (LinkageError | InternalError | UnsupportedOperationException e) {
            if (classes.length > 1) {
                instrument(jvm, Arrays.copyOf(classes, classes.length / 2));
                instrument(jvm, Arrays.copyOfRange(classes, classes.length / 2, classes.length));
            }
        }
    }

    public static void count(int method, int bytecodes) {
        COUNTS[method] += bytecodes;
    }

    @Override
    public byte @Nullable [] transform(
            ClassLoader loader, String name, @Nullable Class<?> loaded, ProtectionDomain domain, byte[] bytes) {
        if (loaded == null) {
            return null;
        }
        ClassNode type = new ClassNode();
        ClassReader reader = new ClassReader(bytes);
        reader.accept(type, 0);
        for (MethodNode method : type.methods) {
            addCounts(method, METHODS.size());
            METHODS.add(name + "." + method.name);
        }
        ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        return writer.toByteArray();
    }

    /** Adds a count at the end of each sequence of instructions without a jump. */
    private static void addCounts(MethodNode method, int number) {
        Set<AbstractInsnNode> targets = new HashSet<>();
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof JumpInsnNode jump) {
                targets.add(jump.label);
            }
        }
        int length = 0;
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            int code = instruction.getOpcode();
            length += code < 0 ? 0 : 1;
            boolean jumps = instruction instanceof JumpInsnNode
                    || (code >= Opcodes.TABLESWITCH && code <= Opcodes.RETURN)
                    || code == Opcodes.ATHROW;
            if (length > 0 && (jumps || targets.contains(instruction))) {
                method.instructions.insertBefore(instruction, new LdcInsnNode(number));
                method.instructions.insertBefore(instruction, new LdcInsnNode(length));
                method.instructions.insertBefore(
                        instruction, new MethodInsnNode(Opcodes.INVOKESTATIC, NAME, "count", "(II)V"));
                length = 0;
            }
        }
    }
}
