package io.jangada.verify.stored;

import io.jangada.MemberList;
import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.objects.Replicated;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Three members of a queue. The test compiles it with release 0.7.0, after it has changed the mode of main. */
final class QueueProgram {
    private QueueProgram() {}

    static final class Job {
        final List<String> notes = new ArrayList<>();
    }

    static final class Jobs {
        final Map<String, Job> jobs;
        long commands;

        Jobs(Map<String, Job> jobs) {
            this.jobs = jobs;
        }
    }

    /** Adds a note to a job. Some names have another effect. */
    record Note(String name) implements Command<Jobs, Long> {
        @Override
        public Long applyTo(Jobs state, CommandContext context) {
            state.commands++;
            if (name.equals("take")) {
                state.jobs.remove(state.jobs.keySet().iterator().next());
                return state.commands;
            }
            String note = context.now() + " " + context.random().nextLong();
            state.jobs.computeIfAbsent(name, any -> new Job()).notes.add(note);
            context.emit(name);
            if (name.equals("fail")) {
                throw new IllegalStateException("The note stays");
            }
            return state.commands;
        }
    }

    /** Completes a builder for one member. No listener accepts an event. */
    static Replicated.Builder<Jobs> member(
            Replicated.Builder<Jobs> builder, List<String> addresses, int number, Path folder) {
        return builder.commands(Note.class)
                .onEvent(String.class, (id, event) -> {})
                .deliverEventsWhile(() -> false)
                .options(options -> options.withDeadline(Duration.ofMinutes(1)))
                .members(MemberList.of(addresses).self(addresses.get(number)))
                .node(node -> node.requestTimeout(Duration.ofMinutes(1)))
                .directory(folder);
    }

    static String contentOf(Replicated<Jobs> member) {
        return member.read(state -> {
                    Map<String, List<String>> notes = new TreeMap<>();
                    state.jobs.forEach((name, job) -> notes.put(name, job.notes));
                    return "content " + state.commands + " " + notes;
                })
                .join();
    }

    /** The arguments are the addresses, the pattern of the folders, and the steps. */
    public static void main(String[] args) throws Exception {
        List<String> addresses = List.of(args[0].split(",", -1));
        List<Replicated<Jobs>> members = new ArrayList<>();
        for (int number = 0; number < addresses.size(); number++) {
            Replicated.Builder<Jobs> builder = Replicated.transactional(() -> new Jobs(new LinkedHashMap<>()));
            members.add(member(builder, addresses, number, Path.of(args[1].formatted(number)))
                    .start());
        }
        members.forEach(QueueProgram::contentOf);
        for (String step : List.of(args).subList(2, args.length)) {
            if (step.startsWith("snapshot")) {
                Replicated<Jobs> member = members.get(step.charAt(step.length() - 1) - '0');
                member.node()
                        .readBarrier()
                        .thenCompose(index -> member.node().takeSnapshot())
                        .join();
            } else if (step.equals("stop")) {
                members.remove(members.size() - 1).close();
            } else if (!step.equals("kill")) {
                members.get(0)
                        .execute(new Note(step))
                        .exceptionally(failure -> 0L)
                        .join();
            }
        }
        System.out.println(members.stream()
                .map(QueueProgram::contentOf)
                .distinct()
                .toList()
                .get(0));
        if (List.of(args).contains("kill")) {
            Runtime.getRuntime().halt(0);
        }
        members.forEach(Replicated::close);
    }
}
