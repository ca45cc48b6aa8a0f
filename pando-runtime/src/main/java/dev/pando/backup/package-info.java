/** The backup file format. Clients write backups, and a member reads one when it is restored. */
@NullMarked
package dev.pando.backup;

import org.jspecify.annotations.NullMarked;
