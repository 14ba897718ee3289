package io.jangada.objects;

import io.jangada.objects.formatone.NewClasses;

/** Gives the tests of format 1 the classes of a builder. */
public final class FormatOneClasses {
    private FormatOneClasses() {}

    public static NewClasses of(Replicated.Builder<?> builder, String... discarded) {
        ObjectMember.Setup<?> setup = builder.discardFields(discarded).setup();
        return setup.model().forFormatOne(setup.bounds().stateBytes());
    }
}
