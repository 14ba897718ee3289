package io.jangada.objects;

import io.jangada.objects.formatone.BackupConversion;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.UserCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tests in your own build that a release fits the data of an earlier one. It starts no member. A failed test throws an
 * {@link AssertionError} with the message that the start of a member would have.
 *
 * @param <S> the state
 */
public final class ObjectSchema<S> {
    private final ObjectModel<S> model;

    private ObjectSchema(ObjectModel<S> model) {
        this.model = model;
    }

    /** Returns the schema of the classes and migrations of a builder. */
    public static <S> ObjectSchema<S> of(Replicated.Builder<S> builder) {
        return new ObjectSchema<>(builder.setup().model());
    }

    /** Writes the schema of the state and the events as JSON. Check the file in with each release. */
    public void write(Path file) throws IOException {
        Files.writeString(file, model.release.text());
    }

    /** Tests that this release starts on the data of the release that has written a file. */
    public void assertUpgradeFrom(Path schemaFile) throws IOException {
        compare(schemaFile, false);
    }

    /** Tests the upgrade from that release, and that it starts again afterwards. */
    public void assertRollbackTo(Path schemaFile) throws IOException {
        compare(schemaFile, true);
    }

    private void compare(Path file, boolean andRollback) throws IOException {
        try {
            model.release.checkUpgrade(Files.readAllBytes(file), andRollback);
        } catch (UnstorableException e) {
            throw new AssertionError(file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Runs the pending migrations on a backup in memory, and reads each row, key, event and scheduled command. Builds
     * and checks each index. Returns a copy of the resulting state, for your own assertions.
     */
    public S assertOpens(Path backup) throws IOException {
        OutcomeMachine machine = new OutcomeMachine();
        BackupConversion.restore(backup, machine);
        try {
            return model.copyOf(new UserCall(model.release.migrated(machine.version()), 0));
        } catch (UnstorableException e) {
            throw new AssertionError(backup + ": " + e.getMessage(), e);
        }
    }
}
