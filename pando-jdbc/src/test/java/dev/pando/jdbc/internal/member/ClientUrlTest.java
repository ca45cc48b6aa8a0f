package dev.pando.jdbc.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientUrlTest {
    private static DriverUrl parse(String rest) {
        return DriverUrl.parse(DriverUrl.PREFIX + rest, new Properties());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            //a:1,b:2,c:3                  | [a:1, b:2, c:3]
            //Host1, host2/                | [host1:10240, host2:10240]
            //[::1]:7,[::1]:7?insecure     | [[::1]:7]
            //a/?user=sa&password=secret   | [a:10240]
            """)
    void addressesAreReadAsPeopleTypeThem(String rest, String addresses) {
        DriverUrl url = parse(rest);

        assertThat(((RemoteDatabase) url.location()).addresses()).hasToString(addresses);
        assertThat(url.connection().properties()).isEmpty();
        assertThat(url.connection().url()).doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            //                    | lists only members
            //a:1/shop            | one database, which has no name
            //a:1;tls-dir=tls     | Options follow a question mark
            ///srv/data           | write jdbc:pando:/srv/data
            //ann:secret@a:1      | The URL has a user or a password
            //a:99999             | port
            //a?peers=a,b         | The option peers belongs to a member
            //a?tls-dir=nowhere   | is not a directory
            //a?tls-name=pando    | needs the option tls-dir
            //a?foreign_key=on    | foreign_key
            h1:1,h2:2             | Write jdbc:pando://h1:1,h2:2 to connect as a client
            /h1:1                 | Write jdbc:pando://h1:1 to connect as a client
            """)
    void mistakeIsRejectedWithItsRemedy(String rest, String message) {
        assertThatThrownBy(() -> parse(rest))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }
}
