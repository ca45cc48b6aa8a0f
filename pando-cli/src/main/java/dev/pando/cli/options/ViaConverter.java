package dev.pando.cli.options;

import dev.pando.transport.Address;
import picocli.CommandLine.ITypeConverter;

/** Gives an entry of {@code --via} that has no port the default port of {@code --peers}. */
public final class ViaConverter implements ITypeConverter<String> {
    public static final String LABEL = "HOST[:PORT]";

    public static final String HELP = " Default port: " + Address.DEFAULT_PORT + ".";

    @Override
    public String convert(String text) {
        try {
            String complete = Address.parsePeer(text).toString();
            return complete.equalsIgnoreCase(text) ? text : complete;
        } catch (IllegalArgumentException e) {
            return text; // the library accepts more, such as :PORT, and reports the rest
        }
    }
}
