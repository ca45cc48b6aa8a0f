package dev.pando.cli.options;

import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts every path argument. Rejects {@link #STANDARD_STREAM}, and a path that the locale cannot represent. */
public final class PathConverter implements ITypeConverter<Path> {
    /** Never a file name. A command that supports a standard stream checks for this before it parses the path. */
    public static final String STANDARD_STREAM = "-";

    @Override
    public Path convert(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    /** @throws IllegalArgumentException if the text is not a usable path */
    public static Path parse(String text) {
        if (text.equals(STANDARD_STREAM)) {
            throw new IllegalArgumentException("'-' means standard input or output, which cannot be used here."
                    + " Give a path, or ./- for a file or directory of that name");
        }
        try {
            return FileDisk.parsePath(text);
        } catch (StorageException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
