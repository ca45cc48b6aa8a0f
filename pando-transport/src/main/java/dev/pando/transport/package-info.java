/**
 * The network interface between members, and between clients and members.
 *
 * <p>Applications use {@link TlsOptions}. {@link Transport} is an extension point, together with the types that it
 * uses: {@link Connection}, {@link ConnectionHandler}, {@link Hello}, {@link Verdict} and {@link Packet}, and
 * {@link Address}.
 */
@NullMarked
package dev.pando.transport;

import org.jspecify.annotations.NullMarked;
