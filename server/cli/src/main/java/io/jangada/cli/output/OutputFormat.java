package io.jangada.cli.output;

/** The values of {@code --write-out}. */
public enum OutputFormat {
    SIMPLE,
    JSON
}
