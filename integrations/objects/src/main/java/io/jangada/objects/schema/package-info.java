/**
 * Compares the classes of a release with the schema that the data has, and migrates the data. Start with {@link Fit}
 * for the rules, and {@link SchemaKeeper} for their course in a group.
 */
@NullMarked
package io.jangada.objects.schema;

import org.jspecify.annotations.NullMarked;
