/** Access control: the policy file, the decisions of one server, and the audit log. */
@NullMarked
package dev.pando.access;

import org.jspecify.annotations.NullMarked;
