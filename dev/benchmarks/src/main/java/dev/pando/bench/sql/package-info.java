/** Compares SQLite services with dqlite, each as three member processes and a client process. */
@NullMarked
package dev.pando.bench.sql;

import org.jspecify.annotations.NullMarked;
