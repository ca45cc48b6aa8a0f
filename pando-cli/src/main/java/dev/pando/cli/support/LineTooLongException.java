package dev.pando.cli.support;

import java.io.IOException;
import java.util.Locale;

/** An input line exceeds the maximum entry size. */
public final class LineTooLongException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long lineNumber;

    public LineTooLongException(long lineNumber, int maxLineBytes) {
        super(String.format(
                Locale.ROOT, "line %,d exceeds the maximum entry size of %,d bytes", lineNumber, maxLineBytes));
        this.lineNumber = lineNumber;
    }

    public long lineNumber() {
        return lineNumber;
    }
}
