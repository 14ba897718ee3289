package io.jangada.server.command;

/** The exit codes of all commands. Scripts rely on the values. */
public final class ExitCode {
    public static final int OK = 0;

    /** The operation failed: the cluster rejected it, or its outcome is unknown. */
    public static final int FAILED = 1;

    /** The command line, configuration file or environment is wrong. */
    public static final int USAGE = 2;

    /** No server of the cluster can be reached. */
    public static final int UNREACHABLE = 3;

    /** The node stopped because of a failure; its log names the cause. */
    public static final int NODE_FAILED = 4;

    /** The server cannot start: a port is busy, or the data folder is in use, damaged or foreign. */
    public static final int CANNOT_START = 5;

    /** This member was removed from its cluster or lost its data folder. It must be added again as a new member. */
    public static final int REMOVED = 6;

    private ExitCode() {}
}
