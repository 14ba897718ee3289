package io.jangada.remote;

import static io.jangada.remote.ServedGroup.PATIENT;
import static io.jangada.remote.ServedGroup.address;
import static io.jangada.rig.Outcomes.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.jangada.api.GroupId;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionClock;
import io.netty.channel.EventLoop;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** Counts the tasks, timers and copies of remote commands. */
@Isolated
@Timeout(180)
class CommandCountsTest {
    private static final int COMMANDS = 60;

    @RegisterExtension
    final ServedGroup group = new ServedGroup(1);

    @Test
    void commandsOfAClientShareOneTaskAndOneTimer() throws Exception {
        Network network = new Network("counted-client", 1, null);
        EventLoop loop = network.threads.next();
        List<String> calls = new CopyOnWriteArrayList<>();
        EventLoop counted = loopWith((proxy, method, arguments) -> {
            calls.add(method.getName());
            return method.invoke(loop, arguments);
        });
        Completions completions = new Completions(loop, Network.BLOCKING, SessionClock.system());
        CallsInProgress open = new CallsInProgress(network, loop);
        ClientContext context =
                new ClientContext(network, counted, completions, open, "default", false, PATIENT, 1_000);
        ServerLinks links = new ServerLinks(
                context, List.of(address(group.serve(group.serverOf(1).insecure()))));
        Router router = new Router(context, links, GroupId.FIRST);
        loop.execute(router::start);
        loop.execute(links::start);
        RemoteClient<String> client =
                group.own(new RemoteClient<>(context, router, ResultCodec.TEXT, closed -> context.close(links)));
        client.propose(bytes("opens the session")).join();

        CompletableFuture<Boolean> allProposed = new CompletableFuture<>();
        loop.execute(allProposed::join);
        calls.clear();
        List<CompletableFuture<String>> results = Stream.generate(() -> client.propose(bytes("a")))
                .limit(COMMANDS)
                .toList();
        allProposed.complete(true);

        assertThat(results.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
        assertThat(calls).filteredOn("execute"::equals).hasSize(1);
        // The session and the connection each replace their timer if a deadline is earlier than all others.
        assertThat(calls).filteredOn("schedule"::equals).hasSizeLessThan(10);
    }

    private static EventLoop loopWith(InvocationHandler handler) {
        return (EventLoop)
                Proxy.newProxyInstance(EventLoop.class.getClassLoader(), new Class<?>[] {EventLoop.class}, handler);
    }

    @Test
    void aServerCopiesACommandThreeTimes() throws Exception {
        RemoteClient<String> client = group.connect(group.serve(1));
        byte[] command = bytes("x".repeat(8_000));
        Runnable load = () -> Stream.generate(() -> command)
                .limit(COMMANDS)
                .forEach(each -> client.propose(each).join());
        load.run();
        long before = bytesOfServers();
        load.run();
        // One copy comes from the socket, one goes to the validation and one to the log. The test adds a string.
        assertThat((bytesOfServers() - before) / COMMANDS / command.length).isEqualTo(3 + 1);
    }

    private static long bytesOfServers() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Stream.of(threads.dumpAllThreads(false, false, 0))
                .filter(thread -> thread.getThreadName().startsWith("jangada-remote-server"))
                .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.getThreadId()))
                .sum();
    }

    @Test
    void oneTaskDeliversAllItemsOfALoopQueueEvenIfOneFails() throws Exception {
        List<Runnable> tasks = new ArrayList<>();
        List<Integer> received = new ArrayList<>();
        EventLoop loop = loopWith((proxy, method, arguments) -> tasks.add((Runnable) arguments[0]));
        Network network = group.own(new Network("unused", 1, null));
        LoopQueue<String> mailbox = new LoopQueue<>(network, loop, item -> received.add(Integer.valueOf(item)));
        List.of("1", "no number", "3").forEach(mailbox::add);
        tasks.remove(0).run();
        mailbox.add("4");
        tasks.remove(0).run();
        assertThat(received).containsExactly(1, 3, 4);
        assertThat(tasks).isEmpty();
    }
}
