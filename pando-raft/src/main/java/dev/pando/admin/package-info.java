/**
 * Admin operations: membership changes and leadership transfers. Members and clients share the rules here for
 * interpreting responses, but each sends the requests in its own way.
 */
@NullMarked
package dev.pando.admin;

import org.jspecify.annotations.NullMarked;
