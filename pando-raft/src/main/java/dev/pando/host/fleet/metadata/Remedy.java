package dev.pando.host.fleet.metadata;

/**
 * A remedy that the fleet's messages recommend in Java terms, and that the CLI rewords. Hosts send and store their
 * messages as text, so the CLI recognizes a remedy from an older host only while its text stays the same.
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
