package dev.pando.compatibility.harness;

import com.fasterxml.jackson.databind.JsonNode;

/** Interprets the JSON status of a cluster or group. */
public final class Statuses {
    private Statuses() {}

    /**
     * Returns whether the protocol level has reached the level to which upgraded members raise it by themselves. The
     * level rises further only when a command needs that.
     */
    public static boolean isAtDefaultLevel(JsonNode status) {
        return status.required("protocolLevel").asInt() >= RunningMember.CATALOG_LEVEL;
    }
}
