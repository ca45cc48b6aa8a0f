@NullMarked
package dev.pando.campaigns.explore;

import org.jspecify.annotations.NullMarked;
