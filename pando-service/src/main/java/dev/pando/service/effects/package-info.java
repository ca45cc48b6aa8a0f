/** Effects, which the log of a transactional service holds in the place of commands. Internal. */
@NullMarked
package dev.pando.service.effects;

import org.jspecify.annotations.NullMarked;
