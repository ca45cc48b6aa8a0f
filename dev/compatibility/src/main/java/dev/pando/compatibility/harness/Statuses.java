package dev.pando.compatibility.harness;

import com.fasterxml.jackson.databind.JsonNode;

/** Interprets the JSON status of a cluster or group. */
public final class Statuses {
    private Statuses() {}

    /** Whether the protocol level is the highest that each member supports. */
    public static boolean isAtHighestLevel(JsonNode status) {
        for (JsonNode member : status.required("members")) {
            if (!member.path("protocolLevel").equals(status.required("protocolLevel"))) {
                return false;
            }
        }
        return true;
    }
}
