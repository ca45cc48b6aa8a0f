/** How the application's threads wait for a member or client. */
@NullMarked
package dev.pando.internal.call;

import org.jspecify.annotations.NullMarked;
