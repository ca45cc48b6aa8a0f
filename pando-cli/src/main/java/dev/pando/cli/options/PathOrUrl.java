package dev.pando.cli.options;

import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;

/** An argument that is a path, unless it is the URL of an archive. */
public record PathOrUrl(String text) {
    public static boolean isUrl(String text) {
        return text.contains("://");
    }

    /** Checks a path like any other. */
    static final class Converter implements ITypeConverter<PathOrUrl> {
        @Override
        public PathOrUrl convert(String text) {
            if (!isUrl(text)) {
                Path _ = new PathConverter().convert(text);
            }
            return new PathOrUrl(text);
        }
    }
}
