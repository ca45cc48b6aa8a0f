/** Hosts of two builds: their data, journals, group backups, clients and rolling upgrades. */
@NullMarked
package dev.pando.compatibility.hosts;

import org.jspecify.annotations.NullMarked;
