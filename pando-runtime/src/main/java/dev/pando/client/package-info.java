/**
 * The implementation of {@link dev.pando.PandoClient}. One event loop owns the client's connections
 * ({@link dev.pando.client.connection.FailoverConnection}), its session and in-flight appends
 * ({@link dev.pando.client.append.ClientAppender}), its other requests and its streams of committed entries (tails).
 * {@link dev.pando.client.RemoteClient} is the facade that callers use, and blocks them for synchronous calls.
 *
 * <p>Among the sub-packages, {@code append}, {@code request} and {@code tail} depend only on {@code connection}.
 * {@code hosts} builds on this package. No client code depends on the member runtime or on storage.
 */
@NullMarked
package dev.pando.client;

import org.jspecify.annotations.NullMarked;
