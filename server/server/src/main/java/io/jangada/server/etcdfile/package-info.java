/**
 * Converts between the state of the key-value store and the database file of etcd, which is also its backup.
 * docs/internals/formats/etcd.md describes the file.
 */
@NullMarked
package io.jangada.server.etcdfile;

import org.jspecify.annotations.NullMarked;
