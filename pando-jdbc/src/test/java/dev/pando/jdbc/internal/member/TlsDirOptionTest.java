package dev.pando.jdbc.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which files the option {@code tls-dir} chooses. No member starts, so the files are empty. */
final class TlsDirOptionTest {
    @TempDir
    Path dir;

    @BeforeEach
    void createDirectories() throws IOException {
        for (String holder : List.of("own/member-a", "secret/tls", "all/member-a", "all/member-b", "ann/client-ann")) {
            Files.createDirectories(dir.resolve(holder).getParent());
            Files.createFile(dir.resolve(holder + ".crt"));
            Files.createFile(dir.resolve(holder + ".key"));
        }
    }

    private RaftOptions optionsOf(String directory, String otherOptions) {
        Properties properties = new Properties();
        properties.setProperty("tls-dir", dir.resolve(directory).toString());
        DriverUrl url = DriverUrl.parse(DriverUrl.PREFIX + "data?" + otherOptions, properties);
        return new MemberOptions(url.member()).applyTo(Raft.options(), url.directory());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            own    | peers=a,b                | member-a
            secret | peers=a,b                | tls
            all    | listen=b:1               | member-b
            all    | listen=b:1&advertise=a:1 | member-a
            """)
    void memberTakesTheOnlyCertificateOrThatOfItsHost(String directory, String otherOptions, String holder) {
        Path files = dir.resolve(directory);
        TlsOptions expected =
                TlsOptions.of(files.resolve(holder + ".crt"), files.resolve(holder + ".key"), files.resolve("ca.crt"));

        assertThat(optionsOf(directory, otherOptions).tls()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            none | peers=a,b     | is not a directory; create it with `pando certs`
            ann  | peers=a,b     | has neither member-HOST.crt
            all  | peers=a,b     | has the keys of several members
            all  | listen=:1     | has the keys of several members
            all  | advertise=c:1 | only member-a, member-b
            own  | tls-ca=ca.crt | tls-dir replaces
            """)
    void directoryWithoutAClearChoiceIsRejected(String directory, String otherOptions, String message) {
        assertThatThrownBy(() -> optionsOf(directory, otherOptions))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
