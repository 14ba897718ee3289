package io.jangada.objects.outcome;

import io.jangada.session.SessionClock;
import java.security.SecureRandom;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The time, the threads and the random numbers of a member. A simulation replaces them.
 *
 * @param threads runs the code of the user. It must not run a task in the calling thread, and a task that never ends
 *     must not delay the others. The member holds no lock during such code, and interrupts it at its time limit
 * @param random returns the generator for one command
 */
public record Surroundings(SessionClock clock, Executor threads, Supplier<Random> random) {
    /** Returns the clock of this machine and its random numbers, with these threads. */
    public static Surroundings on(Executor threads) {
        Random secure = new SecureRandom();
        return new Surroundings(SessionClock.system(), threads, () -> secure);
    }

    /** Returns threads that start on demand, with the context class loader of the caller. They drop late tasks. */
    public static ExecutorService newThreads() {
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                10,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                daemons("jangada-objects"),
                (task, pool) -> {});
    }

    /** Returns a factory of daemon threads with the context class loader of the caller. */
    public static ThreadFactory daemons(String name) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return withLoader(loader, thread);
        };
    }

    /** Sets the context class loader of a thread. Its inherited one may not find the application. */
    public static <T extends Thread> T withLoader(@Nullable ClassLoader loader, T thread) {
        thread.setContextClassLoader(loader);
        return thread;
    }
}
