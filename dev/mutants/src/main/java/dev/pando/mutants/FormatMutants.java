package dev.pando.mutants;

import static dev.pando.mutants.SourceModule.STORAGE;

import java.util.List;

/** Mistakes in segment format 2, and in the change from format 1. */
final class FormatMutants {
    private FormatMutants() {}

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "l4-format-changes-before-the-level-is-committed",
                            "Format 2 is written after a raise that may still be truncated.",
                            STORAGE.edit(
                                    "wal/write/FormatSelector", "floorKey(commitIndex)", "floorKey(Long.MAX_VALUE)"))
                    .ruleTestsAlone("A raise is rarely truncated just after a segment was created."),
            Mutant.of(
                            "s25-salvage-trusts-a-corrupt-directory",
                            "A corrupt number of entries in the last frame's directory drops acknowledged entries.",
                            STORAGE.edit(
                                    "wal/format/PackedEncoding",
                                    " && checksum(in, start) == in.getInt()",
                                    " && in.getInt() != start"))
                    .ruleTestsAlone("It takes one particular byte of a last frame that starts with empty payloads."),
            Mutant.of(
                            "s25-lost-bytes-are-counted-as-stored",
                            "A repair stops fetching the leader's log before it has all that the member acknowledged.",
                            STORAGE.edit(
                                    "wal/format/PackedEncoding",
                                    "return storedBytes * LogEntry.HEADER_BYTES / MIN_ENTRY_BYTES;",
                                    "return storedBytes;"))
                    .ruleTestsAlone("It takes a nearly full segment of small entries whose end is lost."),
            Mutant.of(
                            "s25-repair-frames-are-filled-in-turn",
                            "Repair frames can take more space than the frames that they replace.",
                            STORAGE.edit(
                                    "wal/repair/RepairFrameSplitter",
                                    "candidates.getLast().bytes() > here.bytes()",
                                    "position < 0"))
                    .ruleTestsAlone("Simulated segments are too small for a lost range to need several frames."),
            Mutant.of(
                            "s25-packed-frame-may-expand-without-limit",
                            "A frame is read although its records exceed the size limit.",
                            STORAGE.edit(
                                    "wal/format/Frame", "if (!header.mayHold(plainBytes)) {", "if (plainBytes < 0) {"))
                    .ruleTestsAlone("Neither a member nor a disk fault produces such a frame."));
}
