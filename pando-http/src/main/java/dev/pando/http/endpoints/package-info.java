/**
 * The endpoints of one member: its log, maps, locks, queues, counters, administration and web console. Start with
 * {@link dev.pando.http.endpoints.MemberApi}.
 */
@NullMarked
package dev.pando.http.endpoints;

import org.jspecify.annotations.NullMarked;
