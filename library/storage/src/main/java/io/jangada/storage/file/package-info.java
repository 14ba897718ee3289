/** File names, block arithmetic, reads that tolerate damaged blocks, and exceptions for damaged or unusable folders. */
@NullMarked
package io.jangada.storage.file;

import org.jspecify.annotations.NullMarked;
