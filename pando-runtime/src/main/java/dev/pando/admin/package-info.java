/**
 * Admin operations: membership changes and leadership transfers. Members and clients share this code for deciding
 * whether to retry one, but each sends the requests in its own way.
 */
@NullMarked
package dev.pando.admin;

import org.jspecify.annotations.NullMarked;
