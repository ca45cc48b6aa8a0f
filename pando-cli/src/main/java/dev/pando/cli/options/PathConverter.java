package dev.pando.cli.options;

import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts every path argument, and rejects one that the locale cannot represent. */
public final class PathConverter implements ITypeConverter<Path> {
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
        try {
            return FileDisk.parsePath(text);
        } catch (StorageException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
