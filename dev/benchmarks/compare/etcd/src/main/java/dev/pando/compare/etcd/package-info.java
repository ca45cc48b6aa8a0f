/** A comparison of Pando with etcd, with one process per member. */
@NullMarked
package dev.pando.compare.etcd;

import org.jspecify.annotations.NullMarked;
