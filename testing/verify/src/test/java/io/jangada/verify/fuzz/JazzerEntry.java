package io.jangada.verify.fuzz;

import static java.util.Objects.requireNonNull;

import com.code_intelligence.jazzer.api.BugDetectors;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The methods that Jazzer calls in its process. */
public final class JazzerEntry {
    private static @Nullable FuzzTarget target;
    private static long inputs;
    private static long accepted;

    private JazzerEntry() {}

    /** Creates the target whose class is the only argument. */
    public static void fuzzerInitialize(String[] arguments) throws ReflectiveOperationException {
        target = Class.forName(arguments[0])
                .asSubclass(FuzzTarget.class)
                .getDeclaredConstructor()
                .newInstance();
        AutoCloseable _ = BugDetectors.allowNetworkConnections(target::listensOn);
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        inputs++;
        accepted += InputCheck.run(requireNonNull(target), input) ? 1 : 0;
    }

    public static void fuzzerTearDown() throws IOException {
        System.err.println("inputs: " + inputs + ", accepted: " + accepted);
        requireNonNull(target).close();
    }
}
