package dev.pando.internal.format;

/** Prefixes that give the kind of a command's rejection. They are text so that older clients can decode them. */
public final class RejectionMarks {
    public static final String QUOTA = "Quota exceeded. ";

    private RejectionMarks() {}
}
