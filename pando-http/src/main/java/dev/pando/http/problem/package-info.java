/**
 * The errors that the server sends to its clients, as problem documents (RFC 9457). Start with
 * {@link dev.pando.http.problem.ProblemException}.
 */
@NullMarked
package dev.pando.http.problem;

import org.jspecify.annotations.NullMarked;
