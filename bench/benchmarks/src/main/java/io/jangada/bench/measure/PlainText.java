package io.jangada.bench.measure;

/** Switches off the secret of a builder, so that all compared systems have the same protection. */
public final class PlainText {
    private PlainText() {}

    /** Calls {@code insecure()} on the builder, and returns the builder. */
    public static <B> B of(B builder) {
        try {
            builder.getClass().getMethod("insecure").invoke(builder);
        } catch (NoSuchMethodException e) {
            // The baseline is release 0.7.0, which uses plain text by default.
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot switch off the secret of " + builder, e);
        }
        return builder;
    }
}
