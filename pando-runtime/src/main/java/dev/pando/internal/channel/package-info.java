/** What a member needs to know about a connection that its host shares among groups. The host's multiplexer implements it. */
@NullMarked
package dev.pando.internal.channel;

import org.jspecify.annotations.NullMarked;
