/** The commands that read a cluster's archive. None of them contacts a member. */
@NullMarked
package dev.pando.cli.archive;

import org.jspecify.annotations.NullMarked;
