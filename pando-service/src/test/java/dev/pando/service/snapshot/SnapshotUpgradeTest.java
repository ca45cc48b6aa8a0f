package dev.pando.service.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** One release restores the snapshot of another. */
final class SnapshotUpgradeTest {
    record Old(String name, double size) {}

    private static <S> S upgrade(Object old, Supplier<S> factory) throws IOException {
        return Snapshots.read(factory, Snapshots.write(() -> old, old));
    }

    private static <S> S upgrade(Supplier<S> factory) throws IOException {
        return upgrade(new Old("a", 1.5), factory);
    }

    static class Small {
        long count;
    }

    static final class Large extends Small {
        String added = "initial";
    }

    @Test
    void addedFieldKeepsItsInitialValue() throws IOException {
        Large restored = Snapshots.read(Large::new, Snapshots.after(Small::new, state -> state.count = 3));
        assertThat(restored.count).isEqualTo(3);
        assertThat(restored.added).isEqualTo("initial");
    }

    @Test
    void addedComponentIsAbsent() throws IOException {
        record New(int count, String name, double size, Optional<String> note, String text) {}
        assertThat(upgrade(() -> new New(1, "", 0, Optional.of(""), "")))
                .isEqualTo(new New(0, "a", 1.5, Optional.empty(), null));
    }

    @Test
    void removedFieldIsIgnored() throws IOException {
        record New(double size) {}
        assertThat(upgrade(() -> new New(0))).isEqualTo(new New(1.5));
    }

    @Test
    void removedFieldMayShareOnlyConstantsWithALaterOne() throws IOException {
        record Both(List<Old> first, List<Old> second) {}
        record New(List<Old> second) {}
        List<Old> constant = List.of(new Old("a", 1));
        List<Old> mutable = new ArrayList<>();
        assertThat(upgrade(new Both(constant, constant), () -> new New(null))).isEqualTo(new New(constant));
        assertThatIOException()
                .isThrownBy(() -> upgrade(new Both(mutable, mutable), () -> new New(null)))
                .withMessageContaining("shares an object");
    }

    @Test
    void possibleRenameMustBeExplained() throws IOException {
        record Unexplained(String title, double size) {}
        record Renamed(@JsonProperty("name") String title, double size) {}
        @JsonIgnoreProperties("name")
        record Replaced(String title, double size) {}
        assertThatIOException()
                .isThrownBy(() -> upgrade(() -> new Unexplained("", 0)))
                .withMessageContaining("@JsonProperty(\"name\")");
        assertThat(upgrade(() -> new Renamed("", 0))).isEqualTo(new Renamed("a", 1.5));
        assertThat(upgrade(() -> new Replaced("", 0))).isEqualTo(new Replaced(null, 1.5));
    }

    @Test
    void narrowedTypeFailsTheRestore() {
        record New(String name, long size) {}
        assertThatIOException().isThrownBy(() -> upgrade(() -> new New("", 0))).withMessageContaining("state.size");
    }

    abstract static sealed class OldStatus {}

    static final class Open extends OldStatus {}

    abstract static sealed class NewStatus {}

    @JsonTypeName("Open")
    static final class Active extends NewStatus {}

    @Test
    void renamedCaseKeepsItsOldName() throws IOException {
        record Before(OldStatus status) {}
        record After(NewStatus status) {}
        assertThat(upgrade(new Before(new Open()), () -> new After(null)).status())
                .isInstanceOf(Active.class);
    }
}
