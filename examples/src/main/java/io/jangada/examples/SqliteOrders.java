package io.jangada.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.SnapshotFolder;
import io.jangada.api.RaftNode;
import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.node.SnapshotPolicy;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;

/**
 * Orders in SQLite, with sessions and folder snapshots. A command is the name of an item, and returns the number of its
 * order. Each start rebuilds the database from the node's snapshot and log, so the database needs no syncs.
 */
public final class SqliteOrders implements StateMachine<String>, AutoCloseable {
    private final Connection database;

    /** Creates an empty database in a temporary file, which SQLite deletes. */
    public SqliteOrders() {
        try {
            database = DriverManager.getConnection("jdbc:sqlite:");
            execute("create table orders (id integer primary key, item text not null)");
        } catch (SQLException e) {
            throw new IllegalStateException("Cannot create the database", e);
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = database.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(SnapshotFolder.write(folder -> execute("backup to \"" + folder + "/orders.db\"")));
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        SnapshotFolder.read(files, folder -> execute("restore from \"" + folder + "/orders.db\""));
    }

    @Override
    public void close() throws SQLException {
        database.close();
    }

    @Override
    public void validateProposal(byte[] command) {
        if (!new String(command, UTF_8).matches("\\w{1,40}")) {
            throw new IllegalArgumentException("An item has 1 to 40 letters or digits");
        }
    }

    @Override
    public String apply(long index, long term, byte[] command) {
        return query("insert into orders (item) values (?) returning id", new String(command, UTF_8));
    }

    /** Returns the items of all orders. Call it in {@link RaftNode#read}. */
    public String items() {
        return query("select ifnull(group_concat(item, ? order by id), '') from orders", ",");
    }

    private String query(String sql, String argument) {
        try (PreparedStatement statement = database.prepareStatement(sql)) {
            statement.setString(1, argument);
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next() ? rows.getString(1) : "";
            }
        } catch (SQLException e) {
            throw new IllegalStateException("Cannot execute " + sql, e);
        }
    }

    /**
     * Starts a node. Type an item to order it, and {@code ?} to list the orders.
     *
     * @param args this node's address, then all addresses with commas
     */
    public static void main(String[] args) throws Exception {
        SqliteOrders orders = new SqliteOrders();
        var builder = Jangada.builder(new SessionStateMachine<>(orders, ResultCodec.TEXT))
                .members(MemberList.of(List.of(args[1].split(","))).self(args[0]))
                .directory(Path.of("orders-" + args[0].replace(':', '-')))
                .snapshots(new SnapshotPolicy(10, 1 << 20)) // Often, so that a few orders show it.
                .requestTimeout(Duration.ofMinutes(1)); // Time to start the other nodes.
        SessionOptions options = SessionOptions.DEFAULT.withDeadline(Duration.ofMinutes(1));
        try (orders;
                RaftNode<SessionReply<String>> node = builder.start();
                Session<String> session = Session.open(node, options).get();
                Scanner in = new Scanner(System.in, UTF_8)) {
            while (in.hasNextLine()) {
                String line = in.nextLine();
                CompletableFuture<String> answer =
                        line.equals("?") ? node.read(orders::items) : session.submit(line.getBytes(UTF_8));
                System.out.println(answer.exceptionally(Throwable::getMessage).get());
            }
        }
    }
}
