package io.jangada.cli.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A shell that kills all processes of a command if this process dies or falls silent. The command and the guard each
 * lead their own session, so no signal to the process group of this process reaches them. Not for Windows, and not
 * thread-safe.
 *
 * <p>The guard reads lines from a pipe: first the process ID of the command, then an {@link Order} with the seconds
 * until the next line is due.
 */
final class ProcessGuard {
    private static final int EMPTY = 0;
    private static final int KILLED = 3;

    /** macOS has neither the program {@code setsid} nor {@code /proc}. */
    private static final List<String> IN_NEW_SESSION = Files.exists(Path.of("/proc/self/stat"))
            ? List.of("setsid")
            : List.of("perl", "-MPOSIX", "-e", "setsid; exec @ARGV", "--");

    /** The guard gets its session only after it knows the command. The command waits for that. */
    private static final String GUARD_START = "read -r leader && exec \"$@\" \"$leader\"";

    private static final String COMMAND_START = """
            until kill -0 -- "-$1" 2>/dev/null; do kill -0 "$1" 2>/dev/null || exit 125; sleep 0.01; done
            shift
            exec -- "$@"
            """;

    /**
     * Without {@code /proc}, the script finds only the process group. With it, the script also finds the other groups
     * of the session, such as that of {@code timeout}, and skips zombies, which stay in a container without an init.
     */
    private static final String GUARD = """
            leader=$1 found=$1 order=WAIT seconds=5 code=3
            member() {
              local stat
              read -rd '' stat <"/proc/$1/stat"
              set -- ${stat##*) }
              group=$3
              [[ $4 = "$leader" && ($1 != Z || ${18} != 1) ]]
            }
            remains() {
              [ -e /proc/self/stat ] || { kill -0 -- "-$leader"; return; }
              member "$found" && return
              for found in /proc/[0-9]*; do found=${found##*/}; member "$found" && return; done
            }
            signal() {
              kill -s "$1" -- "-$leader" || [ "$order" = DRAIN ] || kill -s "$1" "$leader"
              for each in /proc/[0-9]*; do
                member "${each##*/}" && [ "$group" != "$leader" ] && kill -s "$1" "${each##*/}"
              done
            }
            while read -rt "$seconds" order seconds; do
              ((BASH_VERSINFO > 3)) || seconds=${seconds%.*}
              [ "$order" != TERMINATE ] || { signal TERM; signal CONT; }
              [ "$order" != DRAIN ] || remains || { code=0; break; }
              [[ $seconds = *[1-9]* ]] || break
            done
            while signal KILL; remains; do sleep 0.01; done
            exit "$code"
            """;

    /** The orders for the guard. */
    enum Order {
        /** Only sets the time. */
        WAIT,
        /** Sends SIGTERM to all processes. */
        TERMINATE,
        /** Lets the guard exit if no process remains. Only for a command that has exited. */
        DRAIN
    }

    private final Process guard;
    private long leader;

    /** Starts a guard, which waits for {@link #watch}. */
    ProcessGuard() throws IOException {
        List<String> words = new ArrayList<>(shell(GUARD_START, "guard"));
        words.addAll(IN_NEW_SESSION);
        words.addAll(shell(GUARD, "guard"));
        ProcessBuilder builder =
                new ProcessBuilder(words).redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD);
        // A locale with a decimal comma would change the times.
        builder.environment().keySet().retainAll(List.of("PATH"));
        this.guard = builder.start();
    }

    /** With {@code -p}, bash runs no code from the environment. */
    private static List<String> shell(String script, String name) {
        return List.of("bash", "-p", "-c", script, name);
    }

    /** Returns the words that run a command under this guard. The command keeps the ID of the started process. */
    List<String> guarded(List<String> command) {
        List<String> words = new ArrayList<>(IN_NEW_SESSION);
        words.addAll(shell(COMMAND_START, "jangada lock"));
        words.add(Long.toString(guard.pid()));
        words.addAll(command);
        return words;
    }

    /** Lets the command with this process ID run for this time. */
    void watch(long pid, long nanos) {
        leader = pid;
        write(pid + "\n" + line(Order.WAIT, nanos));
    }

    /** Sends an order. The guard kills all processes after this time, unless another order follows. */
    void send(Order order, long nanos) {
        write(line(order, nanos));
    }

    private static String line(Order order, long nanos) {
        // Some versions of bash keep the seconds in 32 bits.
        long millis = Math.max(0, Math.min(TimeUnit.NANOSECONDS.toMillis(nanos), Integer.MAX_VALUE));
        return order + " " + BigDecimal.valueOf(millis, 3) + "\n";
    }

    private void write(String lines) {
        try {
            OutputStream pipe = guard.getOutputStream();
            pipe.write(lines.getBytes(US_ASCII));
            pipe.flush();
        } catch (IOException e) {
            // The guard has exited, which its process shows.
        }
    }

    Process process() {
        return guard;
    }

    /** Kills the remaining processes, and waits for their end. Returns whether all had ended without the guard. */
    boolean finish() throws IOException {
        int code = closeAndWait();
        if (code != EMPTY && code != KILLED && leader != 0) {
            // A signal has ended the guard.
            ProcessGuard next = new ProcessGuard();
            next.watch(leader, 0);
            int _ = next.closeAndWait();
        }
        return code == EMPTY;
    }

    private int closeAndWait() {
        try {
            guard.getOutputStream().close();
        } catch (IOException e) {
            // The guard has exited.
        }
        return guard.onExit().join().exitValue();
    }
}
