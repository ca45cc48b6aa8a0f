/** The replicated client sessions that deduplicate appends. */
@NullMarked
package dev.pando.runtime.session;

import org.jspecify.annotations.NullMarked;
