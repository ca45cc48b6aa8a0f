@NullMarked
package dev.pando.cli.certs;

import org.jspecify.annotations.NullMarked;
