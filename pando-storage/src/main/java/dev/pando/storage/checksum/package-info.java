/** The checksum shared by the log and snapshot formats. */
@NullMarked
package dev.pando.storage.checksum;

import org.jspecify.annotations.NullMarked;
