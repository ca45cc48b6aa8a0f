/** The client's append path: assigns session sequence numbers to appends and commands, then sends and retries them. */
@NullMarked
package dev.pando.client.append;

import org.jspecify.annotations.NullMarked;
