package io.jangada.testkit.explore;

import java.util.ArrayList;
import java.util.List;

/**
 * A first state of a group, and the bounds on all that can happen after it. Commands are those of scenarios.
 *
 * <p>Every message can arrive at any time, any number of times, or never. All other events need {@link #allow}.
 */
final class World {
    /** The number of writes and reads that can wait for a slow disk. */
    static final int MAX_DISK_JOBS = 3;

    /** Commands that can run this often in total. */
    record Allowance(int times, List<String> scripts) {}

    private final String name;
    private final List<String> setup = new ArrayList<>();
    private final List<Allowance> allowances = new ArrayList<>();
    private final List<Integer> slowDisks = new ArrayList<>();
    private int maxTerm = 1;
    private int maxRounds = 1;
    private boolean repairable;

    /** @param group the words of the command {@code group} */
    World(String name, String group) {
        this.name = name;
        setup.add("group " + group + " reads=2 explored");
    }

    /** Adds commands that lead to the first state. Messages that are in transit after them can arrive later. */
    World after(String... commands) {
        setup.addAll(List.of(commands));
        return this;
    }

    /**
     * Allows these scripts to run this often in total. A script is one step of a single node. It consists of commands
     * with semicolons between them; {@code *} stands for each node. With {@code all} as its node, it runs on all at
     * once.
     */
    World allow(int times, String... scripts) {
        if (times > 15 || allowances.size() == 16) {
            throw new IllegalArgumentException("a state has room for 16 allowances of at most 15 steps");
        }
        if (times > 0) {
            allowances.add(new Allowance(times, List.of(scripts)));
        }
        return this;
    }

    /** Makes each write and read of these nodes a step of its own. The disks of other nodes work at once. */
    World slowDisks(Integer... nodes) {
        slowDisks.addAll(List.of(nodes));
        return this;
    }

    /** Sets the highest term. */
    World terms(int highest) {
        maxTerm = highest;
        return this;
    }

    /** Sets the highest round of heartbeats of a leader. Each copy of a forwarded read would start another one. */
    World rounds(int highest) {
        maxRounds = highest;
        return this;
    }

    /** Requires progress of all nodes together, even if all of their logs are damaged. */
    World repairable() {
        repairable = true;
        return this;
    }

    String name() {
        return name;
    }

    List<String> setup() {
        return setup;
    }

    List<Allowance> allowances() {
        return allowances;
    }

    boolean hasSlowDisk(int node) {
        return slowDisks.contains(node);
    }

    /** Returns whether leases are on. All clocks must then move together. */
    boolean hasLeases() {
        return setup.get(0).contains(" lease");
    }

    /** Returns whether a leader may have reserved its log. A real node releases it when the restore ends. */
    boolean hasRestores() {
        return name.startsWith("restore");
    }

    int maxTerm() {
        return maxTerm;
    }

    int maxRounds() {
        return maxRounds;
    }

    boolean isRepairable() {
        return repairable;
    }

    /** Describes the bounds for a table of the worlds. A crash stands for its restart too. */
    String bounds() {
        List<String> parts = new ArrayList<>(List.of("term " + maxTerm, "round " + maxRounds));
        for (Allowance allowance : allowances) {
            String scripts = "`" + String.join("` or `", allowance.scripts()) + "`";
            parts.add(allowance.times() + " × "
                    + scripts.replaceAll("; (restart|tick|sync) [^;`]*|crash \\S+; (?=damage)", ""));
        }
        slowDisks.forEach(node -> parts.add("slow disk " + node));
        return String.join(", ", parts);
    }

    @Override
    public String toString() {
        return name;
    }
}
