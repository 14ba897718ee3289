package io.jangada.cli;

import picocli.CommandLine.Command;

/** {@code jangada} without a command. */
@Command(
        name = "jangada",
        header = "A replicated key-value server that etcd clients can use.",
        description = "%nStart here: @|bold jangada dev|@ runs a cluster of three nodes on this machine.%n",
        footerHeading = "%n",
        footer = {
            "Commands of the start script:",
            "  etcd           Runs a server with the flags of etcd, as bin/etcd does.",
            "  class-archive  Creates the archive from which servers start faster.",
            "  lab            Runs the MIT Raft labs. Only the source tree has them.",
            "%n'jangada COMMAND --help' explains a command. docs/server/command-line.md is the reference."
        },
        exitCodeList = {
            "0:success, or a server stopped by a signal",
            "1:the operation failed: the cluster rejected it, or its outcome is unknown",
            "2:the command line, configuration file or environment is wrong",
            "3:no server of the cluster can be reached; nothing was sent",
            "4:the node stopped because of a failure; its log names the cause",
            "5:the server cannot start: a port is busy, or the data folder is in use, damaged or foreign",
            "6:this member was removed from its cluster or lost its data folder; add it again as a new member"
        })
final class RootCommand extends CommandGroup {}
