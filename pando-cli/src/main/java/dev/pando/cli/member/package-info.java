/** Commands that run a member. */
@NullMarked
package dev.pando.cli.member;

import org.jspecify.annotations.NullMarked;
