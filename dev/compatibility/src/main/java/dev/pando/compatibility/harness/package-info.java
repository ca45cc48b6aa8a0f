/** What the checks share: builds, child processes, running members and HTTP requests. */
@NullMarked
package dev.pando.compatibility.harness;

import org.jspecify.annotations.NullMarked;
