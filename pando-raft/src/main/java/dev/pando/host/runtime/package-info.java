/** Runs many Raft groups in one process, each as an ordinary member on shared threads, connections and disk. */
@NullMarked
package dev.pando.host.runtime;

import org.jspecify.annotations.NullMarked;
