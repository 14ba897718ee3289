/**
 * Golden answers of the key-value service. Each test runs against Debian's etcd, which shows that the expected answer
 * is correct, and against a Jangada cluster, which must answer the same.
 */
@NullMarked
package io.jangada.verify.golden;

import org.jspecify.annotations.NullMarked;
