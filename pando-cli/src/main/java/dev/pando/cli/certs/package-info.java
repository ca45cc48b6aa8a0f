/** Creates a certificate authority and its certificates. No other package uses Bouncy Castle. */
@NullMarked
package dev.pando.cli.certs;

import org.jspecify.annotations.NullMarked;
