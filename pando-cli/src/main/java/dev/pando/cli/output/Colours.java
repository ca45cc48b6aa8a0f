package dev.pando.cli.output;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.TerminalText;
import dev.pando.internal.format.MemberState;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Colours text on standard output, if that is a terminal and the user has not disabled colours. */
public enum Colours {
    ON,
    OFF;

    /** Set by the {@code pando} script if standard output is a colour terminal and {@code NO_COLOR} is not set. */
    private static final String PROPERTY = "pando.colour";

    private static final Pattern CODES = Pattern.compile("\u001b\\[(0|1|31|32|33)m");

    private static final String GREEN = "32";
    private static final String YELLOW = "33";
    private static final String RED = "31";
    private static final String BOLD = "1";

    /** Returns the setting for this process. */
    static Colours ofThisProcess() {
        return Boolean.getBoolean(PROPERTY) ? ON : OFF;
    }

    /** Colours a {@link dev.pando.Status.MemberStatus#state}, which may be followed by more text. */
    String state(String state) {
        MemberState known = MemberState.of(state.replaceAll(" .*", ""));
        return switch (known) {
            case OK -> in(GREEN, state);
            case UNKNOWN, OTHER -> state;
            default -> in(known.isImpaired() && known != MemberState.REPAIRING ? RED : YELLOW, state);
        };
    }

    /** Highlights a {@link dev.pando.Status.MemberStatus#role} if it is the leader. */
    String role(String role) {
        return role.equals("leader") ? in(BOLD, role) : role;
    }

    /** Highlights a problem that needs the operator's attention. */
    String error(String text) {
        return in(RED, text);
    }

    /** Prints a report that may be coloured. On a terminal, its other control characters are escaped. */
    public static void print(CliContext environment, String report) {
        ofThisProcess().write(environment, report);
    }

    void write(CliContext environment, String report) {
        Matcher code = CODES.matcher(report);
        int printed = 0;
        while (this == ON && code.find()) {
            environment.out().print(report.substring(printed, code.start()));
            environment.unescapedOut().print(code.group());
            printed = code.end();
        }
        environment.out().print(report.substring(printed));
    }

    /** Returns the width of a text in columns, ignoring colour codes. */
    static int width(String text) {
        return CODES.matcher(text).replaceAll("").length();
    }

    private String in(String code, String text) {
        return this == ON ? "\u001b[" + code + "m" + TerminalText.escapeControls(text) + "\u001b[0m" : text;
    }
}
