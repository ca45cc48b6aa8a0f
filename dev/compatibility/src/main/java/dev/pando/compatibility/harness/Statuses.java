package dev.pando.compatibility.harness;

import com.fasterxml.jackson.databind.JsonNode;

/** Interprets the JSON status of a cluster or group. */
public final class Statuses {
    private Statuses() {}

    /** Whether the protocol level has risen as far as it does without a command that needs more. */
    public static boolean isAtDefaultLevel(JsonNode status) {
        return status.required("protocolLevel").asInt() >= RunningMember.CATALOG_LEVEL;
    }
}
