package dev.pando.cli.output;

import java.util.regex.Pattern;

/** Colours of words on standard output: only where a person sees them, and wants them. */
public enum Colours {
    ON,
    OFF;

    /** Set by the {@code pando} script: standard output is a terminal that has colours, and {@code NO_COLOR} is not set. */
    private static final String PROPERTY = "pando.colour";

    private static final Pattern CODES = Pattern.compile("\u001b\\[[0-9;]*m");

    private static final String GREEN = "32";
    private static final String YELLOW = "33";
    private static final String RED = "31";
    private static final String BOLD = "1";

    /** Those of this process. */
    static Colours ofThisProcess() {
        return Boolean.getBoolean(PROPERTY) ? ON : OFF;
    }

    /** How a member is doing, as {@link dev.pando.Status.MemberStatus#state} says it, perhaps with more behind it. */
    String state(String state) {
        return switch (state.replaceAll(" .*", "")) {
            case "ok" -> in(GREEN, state);
            case "unreachable" -> in(RED, state);
            case "probing", "catching-up" -> in(YELLOW, state);
            default -> state;
        };
    }

    /** What a member is, as {@link dev.pando.Status.MemberStatus#role} says it: whoever leads stands out. */
    String role(String role) {
        return role.equals("leader") ? in(BOLD, role) : role;
    }

    /** Something that somebody has to see to. */
    String trouble(String text) {
        return in(RED, text);
    }

    /** How many columns a text takes. */
    static int width(String text) {
        return CODES.matcher(text).replaceAll("").length();
    }

    private String in(String code, String text) {
        return this == ON ? "\u001b[" + code + "m" + text + "\u001b[0m" : text;
    }
}
