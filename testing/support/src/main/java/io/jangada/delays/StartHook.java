package io.jangada.delays;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import javax.management.JMException;
import javax.management.ObjectName;

/** A Java agent that runs an action first in each new thread, and before each connection is dialed or accepted. */
public final class StartHook implements ClassFileTransformer {
    private static final Map<String, String> METHODS = Map.of(
            "java/lang/Thread", "runWith",
            "sun/nio/ch/NioSocketImpl", "connect",
            "sun/nio/ch/SocketChannelImpl", "connect",
            "sun/nio/ch/ServerSocketChannelImpl", "finishAccept",
            "io/netty/channel/epoll/AbstractEpollChannel", "doConnect",
            "io/netty/channel/epoll/EpollServerSocketChannel", "newChildChannel");

    /** Public, because the changed classes of the JDK read it by reflection: their loader cannot see this class. */
    public static volatile Runnable action = () -> {};

    private static boolean loaded;

    private StartHook() {}

    /** Replaces the action. The first call loads the agent into this JVM. */
    static synchronized void set(Runnable next) {
        if (!loaded) {
            try {
                load();
            } catch (IOException | JMException e) {
                throw new IllegalStateException("Cannot load the agent that delays threads and connections", e);
            }
        }
        action = next;
    }

    private static void load() throws IOException, JMException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.putValue("Manifest-Version", "1.0");
        attributes.putValue("Agent-Class", StartHook.class.getName());
        attributes.putValue("Can-Retransform-Classes", "true");
        Path jar = Files.createTempFile("start-hook", ".jar");
        jar.toFile().deleteOnExit();
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        // Unlike the attach API, this command needs no option on the command line.
        Object answer = ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "jvmtiAgentLoad",
                        new Object[] {new String[] {'"' + jar.toString() + '"'}},
                        new String[] {String[].class.getName()});
        if (!loaded) {
            throw new JMException(String.valueOf(answer));
        }
    }

    /** Changes the classes, those that are loaded and those that load later. The JVM calls this method. */
    public static void agentmain(String options, Instrumentation instrumentation) throws UnmodifiableClassException {
        instrumentation.addTransformer(new StartHook(), true);
        for (Class<?> type : instrumentation.getAllLoadedClasses()) {
            if (METHODS.containsKey(type.getName().replace('.', '/'))) {
                instrumentation.retransformClasses(type);
            }
        }
        loaded = true;
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> type, ProtectionDomain domain, byte[] bytes) {
        if (name == null || !METHODS.containsKey(name)) {
            return null;
        }
        // The default resolver loads classes, and the JVM does not pass those to a transformer that is running.
        ClassFile files = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader())));
        return files.transformClass(
                files.parse(bytes),
                ClassTransform.transformingMethodBodies(
                        method -> method.methodName().equalsString(METHODS.get(name)), new RunAction()));
    }

    private static final class RunAction implements CodeTransform {
        @Override
        public void atStart(CodeBuilder code) {
            ClassDesc loader = ClassDesc.of("java.lang.ClassLoader");
            ClassDesc field = ClassDesc.of("java.lang.reflect.Field");
            ClassDesc runnable = ClassDesc.of("java.lang.Runnable");
            code.invokestatic(loader, "getSystemClassLoader", MethodTypeDesc.of(loader))
                    .ldc(StartHook.class.getName())
                    .invokevirtual(loader, "loadClass", MethodTypeDesc.of(CD_Class, CD_String))
                    .ldc("action")
                    .invokevirtual(CD_Class, "getField", MethodTypeDesc.of(field, CD_String))
                    .aconst_null()
                    .invokevirtual(field, "get", MethodTypeDesc.of(CD_Object, CD_Object))
                    .checkcast(runnable)
                    .invokeinterface(runnable, "run", MTD_void);
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            code.with(element);
        }
    }
}
