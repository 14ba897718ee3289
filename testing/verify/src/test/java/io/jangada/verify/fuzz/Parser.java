package io.jangada.verify.fuzz;

/** The parsers that are fuzzed. */
enum Parser {
    PEER(PeerTarget.class, 10_000),
    REMOTE(RemoteTarget.class, 5_000),
    LOG(LogTarget.class, 1_000),
    SNAPSHOT(SnapshotTarget.class, 1_500),
    BACKUP(BackupTarget.class, 2_000),
    ETCD(EtcdFileTarget.class, 1_500),
    MEMBERS(MembersTarget.class, 1_000),
    PEM(PemTarget.class, 1_000),
    CONFIG(ConfigTarget.class, 1_000),
    JSON(JsonTarget.class, 3_000),
    HTTP(HttpTarget.class, 300),
    GRPC(GrpcTarget.class, 300),
    COMMAND(CommandTarget.class, 5_000);

    private final Class<? extends FuzzTarget> type;

    /** The number of inputs in the seeded run. */
    final int shortRunInputs;

    Parser(Class<? extends FuzzTarget> type, int shortRunInputs) {
        this.type = type;
        this.shortRunInputs = shortRunInputs;
    }

    FuzzTarget newTarget() throws ReflectiveOperationException {
        return type.getDeclaredConstructor().newInstance();
    }
}
