package io.jangada.verify.fuzz;

/** The parsers that are fuzzed. */
enum Parser {
    PEER(PeerTarget.class, 20_000),
    REMOTE(RemoteTarget.class, 10_000),
    LOG(LogTarget.class, 2_000),
    SNAPSHOT(SnapshotTarget.class, 3_000),
    BACKUP(BackupTarget.class, 2_000),
    MEMBERS(MembersTarget.class, 2_000),
    COMMAND(CommandTarget.class, 10_000);

    private final Class<? extends FuzzTarget> type;

    /** The number of inputs in the seeded run of each build. */
    final int shortRunInputs;

    Parser(Class<? extends FuzzTarget> type, int shortRunInputs) {
        this.type = type;
        this.shortRunInputs = shortRunInputs;
    }

    FuzzTarget newTarget() throws ReflectiveOperationException {
        return type.getDeclaredConstructor().newInstance();
    }
}
