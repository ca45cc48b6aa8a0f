/** Runs a Raft log on an application's {@link dev.pando.storage.CustomLogStore}. */
@NullMarked
package dev.pando.storage.custom;

import org.jspecify.annotations.NullMarked;
