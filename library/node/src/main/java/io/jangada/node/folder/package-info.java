/** The marker files in the data folder of a node. */
@NullMarked
package io.jangada.node.folder;

import org.jspecify.annotations.NullMarked;
