package dev.pando.testkit.trace;

import org.jspecify.annotations.Nullable;

/**
 * The header of the page that {@link TraceHtml} writes, which identifies the run and shows how to replay it.
 *
 * @param title a short title
 * @param seed the run's seed
 * @param commit the source commit that ran; hidden if empty
 * @param command the command that replays the run
 * @param violation a one-sentence description of the failure, or null if the run passed
 * @apiNote Application API.
 */
public record TraceHeader(
        String title,
        long seed,
        String commit,
        String command,
        @Nullable String violation) {}
