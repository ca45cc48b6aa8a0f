/**
 * The store of a transactional service. Only the leader runs a handler. It records the handler's writing statements,
 * and every member replays them. Start with {@code RecordedDatabase}.
 */
@NullMarked
package dev.pando.sqlite.internal.transactional;

import org.jspecify.annotations.NullMarked;
