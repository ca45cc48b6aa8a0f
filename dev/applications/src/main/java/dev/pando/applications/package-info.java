/**
 * One correct application, a ledger, on several stores. Each is written from the manual with the public API, as a user
 * would write it. The tests of this module check that Pando harms none of them.
 */
@NullMarked
package dev.pando.applications;

import org.jspecify.annotations.NullMarked;
