/**
 * The simulations and the exhaustive search with which Pando tests itself. They build on the testkit's simulator, and
 * are not published. Start with {@link dev.pando.campaigns.Campaigns}.
 */
@NullMarked
package dev.pando.campaigns;

import org.jspecify.annotations.NullMarked;
