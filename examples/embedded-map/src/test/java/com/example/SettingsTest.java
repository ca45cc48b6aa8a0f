package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
class SettingsTest {
    @TempDir
    Path dir;

    @Test
    void settingsReplicateAndSurviveTheLossOfOneMember() {
        try (Settings first = Settings.first(dir.resolve("1"), ":0");
                Settings second = Settings.shared(dir.resolve("2"), ":0", first.address());
                Settings third = Settings.shared(dir.resolve("3"), ":0", first.address())) {
            second.set("colour", "green");
            assertEquals(Optional.of("green"), third.get("colour"));

            first.close(); // the other two are a quorum
            third.set("colour", "red");
            assertEquals(Optional.of("red"), second.get("colour"));
        }
    }
}
