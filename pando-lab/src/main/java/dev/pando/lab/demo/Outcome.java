package dev.pando.lab.demo;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** The result of any demo scenario, as the command prints it. */
interface Outcome {

    /** Whether every check passed. */
    boolean ok();

    /** Describes the failure when the result is not {@link #ok}. */
    String failureSummary();

    ObjectNode json();

    String text();
}
