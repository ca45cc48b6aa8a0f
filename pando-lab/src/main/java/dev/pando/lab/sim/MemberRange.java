package dev.pando.lab.sim;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The range from which each simulation randomly picks its cluster size. */
record MemberRange(int min, int max) {

    /** Parses values such as {@code 3} and {@code 1-5}. */
    static final class Converter implements ITypeConverter<MemberRange> {
        private static final Pattern PATTERN = Pattern.compile("\\h*([1-9])(?:\\h*[-–]\\h*([1-9]))?\\h*");

        @Override
        public MemberRange convert(String text) {
            Matcher matcher = PATTERN.matcher(text);
            if (!matcher.matches()) {
                throw new TypeConversionException(
                        "'" + text + "' is not a member count or range from 1 to 9, such as 3 or 1-5");
            }
            int min = Integer.parseInt(matcher.group(1));
            int max = matcher.group(2) == null ? min : Integer.parseInt(matcher.group(2));
            if (max < min) {
                throw new TypeConversionException("'" + text + "' is a descending range; put the smaller number first");
            }
            return new MemberRange(min, max);
        }
    }
}
