package dev.pando.sqlite.internal.sql;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Decides which values of a pragma or of a driver's property Pando accepts. Values are not case-sensitive. */
@FunctionalInterface
public interface SettingRule {
    /** Returns why a value is rejected, as the rest of a sentence that begins with the setting's name. */
    Optional<String> objectionTo(String value);

    /** Returns a stricter rule, which also rejects each value that does not match the pattern {@code supported}. */
    default SettingRule only(String supported, String remedy) {
        return value -> objectionTo(value)
                .or(() -> matches(supported, value)
                        ? Optional.empty()
                        : Optional.of("is not supported with the value '" + value + "'. " + remedy));
    }

    static SettingRule anyValue() {
        return value -> Optional.empty();
    }

    static SettingRule unsupported(String remedy) {
        return value -> Optional.of("is not supported. " + remedy);
    }

    /** @param expected describes the pattern to the user */
    static SettingRule matching(String pattern, String expected) {
        return value -> matches(pattern, value)
                ? Optional.empty()
                : Optional.of("must be " + expected + ", but is '" + value + "'");
    }

    static SettingRule oneOf(String... words) {
        return matching(String.join("|", words), "one of " + List.of(words));
    }

    static SettingRule integer() {
        return matching("[+-]?\\d{1,18}|0x\\p{XDigit}{1,15}", "a whole number");
    }

    static SettingRule onOrOff() {
        return matching("on|yes|true|off|no|false|\\d{1,2}", "true or false");
    }

    /** Returns the rule for a boolean setting that Pando supports with only one value. */
    static SettingRule fixedAt(boolean isOn, String remedy) {
        return value -> onOrOff()
                .objectionTo(value)
                .or(() -> isOn(value) == isOn
                        ? Optional.empty()
                        : unsupported(remedy).objectionTo(value));
    }

    /** Reads a value that {@link #onOrOff} accepts. */
    static boolean isOn(String value) {
        return !matches("off|no|false|0+", value);
    }

    private static boolean matches(String pattern, String value) {
        return Pattern.compile(pattern, Pattern.CASE_INSENSITIVE).matcher(value).matches();
    }
}
