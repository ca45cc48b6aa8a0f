package dev.pando.recipes;

import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A set of acceptable versions of a key, in which {@link MapCommand#ABSENT} stands for no value.
 *
 * @param isExcluding whether all versions except the listed ones are acceptable, rather than only those
 * @param versions ascending and distinct, so that equal conditions have equal encodings
 */
record VersionCondition(boolean isExcluding, List<Long> versions) {
    static final VersionCondition ALWAYS = new VersionCondition(true, List.of());

    /** A version that no key reaches, because versions are log indexes. */
    private static final long UNREACHABLE = Long.MAX_VALUE - 1;

    VersionCondition {
        versions = versions.stream().distinct().sorted().toList();
    }

    boolean holdsFor(long version) {
        return versions.contains(version) != isExcluding;
    }

    VersionCondition and(VersionCondition other) {
        if (isExcluding && other.isExcluding) {
            return new VersionCondition(
                    true,
                    Stream.concat(versions.stream(), other.versions.stream()).toList());
        }
        return isExcluding
                ? other.and(this)
                : new VersionCondition(
                        false, versions.stream().filter(other::holdsFor).toList());
    }

    /** Returns the equivalent expected version of a {@link MapCommand.Put}, if there is one. */
    OptionalLong asExpected() {
        if (versions.isEmpty()) {
            return OptionalLong.of(isExcluding ? MapCommand.ANY : UNREACHABLE);
        }
        return isExcluding || versions.size() > 1 ? OptionalLong.empty() : OptionalLong.of(versions.get(0));
    }

    void write(DataOutput out) throws IOException {
        out.writeBoolean(isExcluding);
        Wire.writeList(out, versions, (version, each) -> Wire.writeNumber(each, version));
    }

    static VersionCondition read(DataInput in) throws IOException {
        return new VersionCondition(in.readBoolean(), Wire.readList(in, Wire::readNumber));
    }
}
