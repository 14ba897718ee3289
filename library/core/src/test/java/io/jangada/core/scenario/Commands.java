package io.jangada.core.scenario;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.core.event.Proposal;
import io.jangada.core.harness.CoreGroup;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.harness.GroupListener;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The commands of scenario files; {@code docs/internals/testing.md} describes each of them. */
public final class Commands {
    private final ScenarioGroup scenario;
    private final CoreGroup group;
    private final Map<String, Consumer<Words>> commands = new TreeMap<>();

    public Commands() {
        this(null);
    }

    /** @param observer replaces the transcript of events and the checks of Figure 3; null to keep them */
    public Commands(@Nullable GroupListener observer) {
        scenario = new ScenarioGroup(observer);
        group = scenario.group();
        cluster();
        time();
        network();
        clients();
        views();
    }

    public CoreGroup group() {
        return group;
    }

    /** Runs one command and returns its events. */
    public List<String> run(String line) {
        Words words = new Words(line);
        Transcript.Detail detail = Transcript.Detail.ALL;
        if (words.take("quiet")) {
            detail = Transcript.Detail.CHANGES;
        } else if (words.take("silent")) {
            detail = Transcript.Detail.NOTHING;
        }
        scenario.transcript().begin(detail);
        String name = words.next();
        Consumer<Words> command = commands.get(name);
        if (command == null) {
            throw new IllegalArgumentException("unknown command '" + name + "'; known are " + commands.keySet());
        }
        command.accept(words);
        if (!words.isEmpty()) {
            throw new IllegalArgumentException("'" + words.rest() + "' cannot follow '" + name + "'");
        }
        return scenario.transcript().lines();
    }

    private CoreNode node(Words words) {
        return scenario.node(words.node());
    }

    private static Predicate<Message> pattern(Words words) {
        return MessagePattern.parse(words.all());
    }

    private void answer(String line) {
        scenario.transcript().answer(line);
    }

    private void cluster() {
        commands.put("group", words -> scenario.start(new GroupOptions(words)));
        commands.put("join", words -> scenario.start(words.node(), true));
        commands.put("crash", words -> {
            CoreNode node = node(words);
            if (words.take("torn")) {
                scenario.crashInWrite(node);
            } else {
                node.crash((int) words.numberOr(0));
            }
        });
        commands.put("restart", words -> {
            CoreNode node = node(words);
            node.restart(node.id().value());
        });
        commands.put("wipe", words -> scenario.wipe(words.node(), words.take("joins")));
        commands.put("disk", words -> {
            CoreNode node = node(words);
            String what = words.next();
            switch (what) {
                case "hold" -> node.holdDisk(true);
                case "release" -> node.holdDisk(false);
                default -> throw new IllegalArgumentException("write: disk 2 hold, or disk 2 release");
            }
        });
        commands.put("sync", words -> group.sync(node(words), (int) words.numberOr(Integer.MAX_VALUE)));
        commands.put("work", words -> group.work(node(words)));
        commands.put("io", words -> scenario.finishOneJob(node(words)));
        commands.put("recover", words -> {
            CoreNode node = node(words);
            List<NodeId> voters =
                    Words.numbers(words.next()).stream().map(NodeId::of).toList();
            scenario.forceMembership(node, Membership.ofVoters(voters));
        });
        commands.put("damage", words -> {
            CoreNode node = node(words);
            scenario.damage(node, Words.numbers(words.next()), words.take("unproven"));
        });
        commands.put("lose-snapshots", words -> scenario.loseSnapshots(node(words)));
        commands.put("keep-state", words -> node(words).keepState());
        commands.put("forget-snapshots", words -> node(words).deleteOlderSnapshots());
        commands.put("snapshot", words -> scenario.takeSnapshot(node(words)));
        commands.put("elect", words -> {
            CoreNode node = node(words);
            group.timeOut(node);
            group.settle();
            if (!node.raft().status().leads()) {
                answer("  " + node.id() + " is not elected");
            }
        });
    }

    private void time() {
        commands.put("tick", words -> group.tick(node(words)));
        commands.put("timeout", words -> group.timeOut(node(words)));
        commands.put("pass", words -> scenario.pass(words.nanos()));
        commands.put("clock", words -> {
            if (words.hasNumber()) {
                node(words).moveClock(words.nanos());
            } else {
                group.moveClocks(words.nanos());
            }
        });
        commands.put("settle", words -> group.settle());
    }

    private void network() {
        commands.put("deliver", words -> group.deliver(pattern(words)));
        commands.put("receive", words -> receive(words.rest()));
        commands.put("drop", words -> {
            Predicate<Message> which = pattern(words);
            group.network().stream()
                    .filter(which)
                    .forEach(m -> scenario.transcript().traffic(Text.message(m) + "  (dropped)"));
            group.network().removeIf(which);
        });
        commands.put("repeat", words -> {
            Predicate<Message> which = pattern(words);
            group.network().addAll(group.network().stream().filter(which).toList());
        });
        commands.put("delay", words -> {
            Predicate<Message> which = pattern(words);
            scenario.delayed().addAll(group.network().stream().filter(which).toList());
            group.network().removeIf(which);
        });
        commands.put(
                "copy",
                words -> scenario.delayed()
                        .addAll(group.network().stream().filter(pattern(words)).toList()));
        commands.put("undelay", words -> {
            group.network().addAll(scenario.delayed());
            scenario.delayed().clear();
        });
        commands.put("cut", words -> {
            String name = words.rest();
            scenario.cuts().put(name, pattern(new Words(name)));
        });
        commands.put("heal", words -> {
            if (words.isEmpty()) {
                scenario.cuts().clear();
            } else {
                scenario.cuts().remove(words.rest());
            }
        });
        commands.put("network", words -> {
            group.network().forEach(message -> answer(Text.message(message)));
            scenario.delayed().forEach(message -> answer(Text.message(message) + "  (delayed)"));
        });
        commands.put("unreachable", words -> group.step(node(words), new Event.PeerUnreachable(words.node())));
        commands.put("connect", words -> {
            CoreNode node = node(words);
            CoreNode peer = node(words);
            group.step(
                    node,
                    new Event.PeerConnected(peer.id(), peer.config().options().incarnation()));
        });
    }

    /** Delivers a copy of the message with exactly this text. */
    private void receive(String text) {
        group.network().stream()
                .filter(message -> Text.message(message).equals(text))
                .findFirst()
                .ifPresentOrElse(group::deliver, () -> answer("  no such message is in transit"));
    }

    private void clients() {
        commands.put("propose", words -> {
            CoreNode node = node(words);
            List<Proposal> proposals = new ArrayList<>();
            for (String command : words.all()) {
                proposals.add(new Proposal(node.request(), command.getBytes(StandardCharsets.UTF_8)));
            }
            group.step(node, new Event.Propose(proposals));
        });
        commands.put("bulk", this::bulk);
        commands.put("read", words -> request(node(words), id -> new Event.Read(List.of(id))));
        commands.put("lease-read", words -> request(node(words), id -> new Event.LeaseRead(List.of(id))));
        commands.put(
                "change", words -> request(node(words), id -> new Event.ChangeMembership(id, ChangeText.parse(words))));
        commands.put("transfer", this::transfer);
        commands.put("abort", words -> group.step(node(words), new Event.AbortTransfer()));
        commands.put("restore", words -> {
            CoreNode node = node(words);
            group.step(node, RestoreEntries.event(node, words.next()));
        });
        commands.put("step-down", words -> request(node(words), Event.StepDown::new));
    }

    private void request(CoreNode node, LongFunction<Event> event) {
        group.step(node, event.apply(node.request()));
    }

    /** {@code bulk 1 20 30}: proposes 20 commands of 30 bytes, one at a time. */
    private void bulk(Words words) {
        CoreNode node = node(words);
        long count = words.number();
        int size = (int) words.number();
        for (long i = 0; i < count; i++) {
            String text = String.format(Locale.ROOT, "%0" + size + "d", i);
            group.step(
                    node,
                    new Event.Propose(List.of(new Proposal(node.request(), text.getBytes(StandardCharsets.UTF_8)))));
        }
    }

    /** {@code transfer 1 to 2 within 1s}; the core chooses the target if none is named. */
    private void transfer(Words words) {
        CoreNode node = node(words);
        NodeId target = words.take("to") ? words.node() : NodeId.NONE;
        long timeout = words.take("within") ? words.nanos() : 1_000_000_000L;
        group.step(node, new Event.Transfer(node.request(), target, timeout));
    }

    private void views() {
        commands.put("status", words -> {
            for (CoreNode node : words.isEmpty() ? group.nodes() : List.of(node(words))) {
                answer(status(node));
            }
        });
        commands.put("log", words -> {
            for (Entry entry : node(words).log().entries()) {
                answer("  " + Text.entry(entry));
            }
        });
        commands.put(
                "members",
                words -> answer(
                        "  " + Text.membership(node(words).raft().status().membership())));
        commands.put("state", words -> answer("  " + String.join(" ", CommandList.of(node(words)))));
        commands.put("progress", words -> {
            CoreNode asked = node(words);
            for (PeerProgress peer : asked.raft().progress(asked.now())) {
                answer("  " + peer.node() + " " + peer.state().name().toLowerCase(Locale.ROOT) + " match "
                        + peer.matchIndex() + " next " + peer.nextIndex() + " last heard "
                        + peer.unheardForNanos() / 1_000_000 + " ms ago");
            }
        });
    }

    private static String status(CoreNode node) {
        if (node.isDown()) {
            return "  " + node.id() + " is down, durable " + node.disk().lastIndex() + Text.losses(node.disk());
        }
        RaftStatus status = node.raft().status();
        return "  " + node.id() + " is " + Text.role(status) + ", log " + status.firstIndex() + ".."
                + status.lastIndex()
                + (status.persistedIndex() == status.lastIndex() ? "" : " (durable " + status.persistedIndex() + ")")
                + ", commit " + status.commitIndex() + ", applied " + node.appliedIndex()
                + (status.snapshotIndex() == 0 ? "" : ", snapshot " + status.snapshotIndex())
                + Text.damage(status.damage())
                + (node.unsentMessages() == 0 ? "" : ", " + node.unsentMessages() + " messages wait for the disk");
    }
}
