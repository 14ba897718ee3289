package io.jangada.cli.group;

import com.google.protobuf.ByteString;
import io.jangada.admin.GroupAdmin;
import io.jangada.api.GroupId;
import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.cli.output.StandardOutput;
import io.jangada.objects.inspect.ObjectInspection;
import io.jangada.server.config.ConfigException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jangada object}: shows, exports and imports the rows of a replicated object. */
@Command(
        name = "object",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Shows, exports and imports the data of a replicated object, without its classes.",
            "%nEach command works on a backup (--backup), or on members that run an AdminServer (--admin).%n"
        })
public final class ObjectCommand implements Runnable {
    private static final int DEFAULT_ROWS = 20;
    private static final int MAX_BATCH_BYTES = 1 << 20;

    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    interface Task {
        void run() throws IOException;
    }

    /** The backup or the running group that a command uses. */
    static final class Source {
        @Option(names = "--backup", paramLabel = "FILE", description = "Use this backup, and no running group.")
        private @Nullable Path backup;

        @Mixin
        private final AdminOptions options = new AdminOptions();

        @CommandLine.Spec(CommandLine.Spec.Target.MIXEE)
        private CommandSpec spec = CommandSpec.create();

        int run(Task task) {
            if (backup != null && spec.commandLine().getParseResult().hasMatchedOption("--admin")) {
                throw new ConfigException("Give only one of --backup and --admin.");
            } else if (backup == null && !options.hasEndpoints()) {
                throw new ConfigException("Name a backup with --backup, or the members with --admin or JANGADA_ADMIN.");
            }
            return options.finish(() -> {
                try {
                    task.run();
                } catch (IOException | IllegalArgumentException e) {
                    options.fail(FileErrors.explained(String.valueOf(e.getMessage()), e));
                } catch (OutOfMemoryError e) {
                    options.fail("The data does not fit into the heap. Raise it, as in JANGADA_JAVA_OPTS=-Xmx8g");
                }
            });
        }

        ObjectInspection open() throws IOException {
            return backup == null ? group() : new ObjectInspection.OfBackup(backup);
        }

        ObjectInspection.OfGroup group() throws IOException {
            GroupAdmin admin = options.admin();
            return new ObjectInspection.OfGroup(admin::callObject);
        }
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(name = "tables", description = "Prints each table with its rows, bytes and types.")
    int tables(@Mixin Source source) {
        return source.run(() -> source.options.print(
                List.of("table", "rows", "bytes", "key", "row"), source.open().tables()));
    }

    @Command(name = "get", description = "Prints rows as JSON lines. Without a table, prints the state's own fields.")
    int get(
            @Mixin Source source,
            @Parameters(index = "0", arity = "0..1", paramLabel = "TABLE") @Nullable String table,
            @Parameters(index = "1..*", paramLabel = "KEY", description = "A key; a JSON object if it is a record.")
                    @Nullable
                    List<String> keys,
            @Option(names = "--limit", paramLabel = "ROWS", description = "Rows to print without keys (default: 20).")
                    @Nullable
                    Integer limit) {
        if (limit != null && (limit < 1 || table == null || keys != null)) {
            throw new ConfigException("--limit needs a table without keys, and a number above 0.");
        }
        return source.run(() -> {
            if (table == null) {
                source.open().state(this::print);
                return;
            }
            int first = keys == null ? Objects.requireNonNullElse(limit, DEFAULT_ROWS) : 0;
            for (String key : source.open().get(table, first, keys == null ? List.of() : keys, this::print)) {
                source.options.fail("The table " + table + " has no row with the key " + key);
            }
        });
    }

    @Command(name = "export", description = "Writes one version of the state and all rows as JSON lines.")
    int export(
            @Mixin Source source,
            @Parameters(arity = "0..1", paramLabel = "FILE", description = "A new file. Default: standard output.")
                    @Nullable
                    Path file,
            @Option(names = "--table", paramLabel = "NAME", split = ",", description = "Export only these tables.")
                    @Nullable
                    List<String> tables) {
        List<String> names = tables == null ? List.of() : tables;
        return source.run(() -> {
            if (file != null && Files.exists(file)) {
                throw new IOException("Cannot export to " + file + ": it exists. Choose another name, or delete it");
            } else if (source.backup != null) {
                write(source.backup, names, file);
                return;
            }
            GroupAdmin admin = source.options.admin();
            Path folder = Files.createTempDirectory("jangada-export");
            try {
                admin.download(GroupId.FIRST, folder.resolve("backup"));
                write(folder.resolve("backup"), names, file);
            } finally {
                FolderTree.deleteIfPossible(folder);
            }
        });
    }

    /** Gives the file its name only when it is complete and durable. */
    private void write(Path backup, List<String> tables, @Nullable Path file) throws IOException {
        ObjectInspection.OfBackup data = new ObjectInspection.OfBackup(backup);
        if (file == null) {
            data.export(tables, this::print);
            return;
        }
        Path part = Path.of(file + "." + UUID.randomUUID() + ".part");
        try {
            try (OutputStream out = new BufferedOutputStream(PrivateFiles.replace(part))) {
                data.export(tables, line -> {
                    out.write(line);
                    out.write('\n');
                });
            }
            DurableFiles.syncFile(part);
            DurableFiles.rename(part, file);
        } catch (IOException e) {
            throw new IOException("Cannot export to " + file + ": " + e.getMessage(), e);
        } finally {
            FolderTree.deleteIfPossible(part);
        }
    }

    @Command(name = "import", description = "Checks a file of JSON lines, and then adds or replaces its rows.")
    int importRows(
            @Mixin Source source,
            @Parameters(paramLabel = "FILE", description = "Lines in the form of an export.") Path file,
            @Option(names = "--output", paramLabel = "FILE", description = "The new backup; needed with --backup.")
                    @Nullable
                    Path output,
            @Option(
                            names = "--batch-bytes",
                            paramLabel = "BYTES",
                            defaultValue = "" + MAX_BATCH_BYTES,
                            description = "Size of one transaction in a group (default and most: ${DEFAULT-VALUE}).")
                    int batchBytes) {
        if ((source.backup == null) != (output == null)) {
            throw new ConfigException("--backup and --output belong together, because a backup is never changed.");
        } else if (batchBytes < 1 || batchBytes > MAX_BATCH_BYTES) {
            throw new ConfigException("--batch-bytes is " + batchBytes + ". Use 1 to " + MAX_BATCH_BYTES + ".");
        }
        return source.run(() -> {
            int rows = source.backup == null || output == null
                    ? source.group().importFrom(file, batchBytes)
                    : new ObjectInspection.OfBackup(source.backup).importInto(output, file);
            source.options.print("Imported " + rows + (rows == 1 ? " line." : " lines."), "lines", rows);
        });
    }

    private void print(byte[] line) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        StandardOutput.printValue(out, ByteString.copyFrom(line));
        if (out.checkError()) {
            throw new IOException("Cannot write to standard output: its reader has ended, or its disk is full");
        }
    }
}
