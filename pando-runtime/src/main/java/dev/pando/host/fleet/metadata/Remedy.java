package dev.pando.host.fleet.metadata;

/**
 * The phrases with which the fleet's error messages recommend a next step. They are written for a Java caller, and the
 * CLI replaces each phrase with its own command.
 *
 * <p>Do not reword a phrase. Hosts send and store their messages as text, so the CLI would no longer recognize the
 * phrase in a message from an older host.
 */
public enum Remedy {
    ENSURE("call ensure()"),
    REMOVE_HOST("removeHost() (pando groups remove-host)"),
    REBUILD_FLEET("call rebuildFleet() (pando groups rebuild-fleet)"),
    FOLLOW_OR_CANCEL("Follow or cancel it.");

    private final String text;

    Remedy(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
