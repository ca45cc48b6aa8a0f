package dev.pando.access;

import static dev.pando.AccessRole.ADMIN;
import static dev.pando.AccessRole.READ;
import static dev.pando.AccessRole.WRITE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.transport.Principal;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The syntax of an access file, and what its statements allow. */
@Tag("extended")
final class PolicyParserTest {
    private static final Principal TEAM = Principal.of("cert:team");

    private static Policy parse(String text) throws PolicyException {
        return PolicyParser.parse("policy", text.getBytes(UTF_8));
    }

    /**
     * A pattern is GROUP or GROUP/MACHINE. In the second and third columns, * asks for a role on all groups or state
     * machines, and '' for a role on at least one.
     */
    @ParameterizedTest
    @CsvSource({
        "*,a,m,true",
        "*,*,*,true",
        "a,a,*,true",
        "a,ab,m,false",
        "a,A,m,false",
        "a-*/*,a-1,m,true",
        "a-*,*,m,false",
        "a-*,'','',true",
        "*/m,a,m,true",
        "*/m,a,*,false",
        "*/m,a,'',true",
        "a/m,b,'',false",
        "a*a,a,m,false",
        "*-x-*z,a-x-z,m,true",
        "*-x-*z,a-y-z,m,false",
        "a.b,axb,m,false",
        "*/m/n,a,m/n,true"
    })
    void grantCoversOnlyWhatItsPatternsMatch(String pattern, String group, String machine, boolean isCovered)
            throws Exception {
        assertThat(parse("grant cert:team read " + pattern).allows(TEAM, READ, group, machine))
                .isEqualTo(isCovered);
    }

    @Test
    void roleIncludesOnlyLowerRolesAndOnlyForItsPrincipal() throws Exception {
        Policy policy = parse("grant cert:team write *");

        assertThat(policy.allows(TEAM, READ, "a", "m")).isTrue();
        assertThat(policy.allows(TEAM, WRITE, "a", "m")).isTrue();
        assertThat(policy.allows(TEAM, ADMIN, "a", "m")).isFalse();
        assertThat(policy.allows(Principal.of("token:team"), READ, "a", "m")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "ISO-8859-1"})
    void anotherEncodingThanUtf8IsRejected(Charset charset) {
        assertThatThrownBy(() -> PolicyParser.parse("policy", "deny cert:jürgen".getBytes(charset)))
                .isInstanceOf(PolicyException.class)
                .hasMessageContaining("Save it as UTF-8");
    }

    @Test
    void zerosAfterACommentAreRejected() {
        assertThatThrownBy(() -> parse("mode enforce\n# truncated\0\0")).hasMessageContaining("corrupt");
    }

    @Test
    void wayOfSavingDoesNotChangeThePolicy() throws Exception {
        String saved = "\ufeff# \"teams\r\n\r\n\tDENY\u00a0cert:old \r Grant\t\"cert:team\"  WRITE a/* # comment\r\n";

        String hash = parse(saved).hash();

        assertThat(hash)
                .isEqualTo(parse("grant cert:team write a\ndeny cert:old").hash());
        assertThat(hash).isNotEqualTo(parse("grant cert:team write a").hash());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "serial:1ab",
                "serial:01AB",
                "serial=01AB",
                "serial:01:ab",
                "serial:0x1AB",
                "serial: 01AB",
                "Serial number: 1ab",
                "serial:427 (0x1ab)",
                "serial:serial=01AB",
                "cert:\"A \"\"B\"\" #1\""
            })
    void denyAcceptsTheSpellingsThatToolsPrint(String word) throws Exception {
        Policy policy = parse("deny " + word);

        assertThat(policy.denies(new Principal("cert:A \"B\" #1", "1ab", false)))
                .isTrue();
        assertThat(policy.denies(new Principal("cert:other", "1ab0", false))).isFalse();
    }

    @Test
    void commonNameCannotPassForASpiffeId() throws Exception {
        Policy policy = parse("grant cert:spiffe://example.org/a read *");

        assertThat(policy.grantsOf(Principal.of("spiffe://example.org/a"))).hasSize(1);
        assertThat(policy.grantsOf(Principal.of("cert:spiffe://example.org/a"))).isEmpty();
    }

    @Test
    void tokenIdentifiesItsHolderButItsDigestDoesNot() throws Exception {
        // The SHA-256 digest of "abc".
        String digest = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        Policy policy = parse("token scrape sha256:" + digest);

        assertThat(policy.holderOf("abc")).isEqualTo(Principal.of("token:scrape"));
        assertThat(policy.holderOf(digest)).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "secret",
                "token a secret",
                "token a sha256:secret",
                "grant team read *",
                "grant cert:a owner *",
                "grant cert:a read",
                "grant cert:a read a,b",
                "grant cert:a read a/",
                "deny cert:a-*",
                "deny cert:a write *",
                "deny cert:a#old",
                "deny cert:a\u200b",
                "deny cert:CN=a",
                "deny cert:'a'",
                "deny serial:xyz",
                "deny serial:01 02",
                "deny serial:1:a:b",
                "deny serial:1 cert:a",
                "deny serial:1 of",
                "deny serial:1 of token:a",
                "deny serial:1deny serial:2",
                "deny \"cert:a",
                "mode audit",
                "mode off",
                "audit"
            })
    void mistakeNamesItsLineWithoutQuotingIt(String line) {
        assertThatThrownBy(() -> parse("mode enforce\r\n\r\n" + line))
                .isInstanceOf(PolicyException.class)
                .hasMessageContaining("line 3.")
                .hasMessageNotContaining("secret");
    }

    @Test
    void emptyOrOversizedFileIsRejected() {
        assertThatThrownBy(() -> parse("# nothing\n")).hasMessageContaining("no statements");
        assertThatThrownBy(() -> parse("\n".repeat(PolicyParser.MAX_BYTES + 1))).hasMessageContaining("4 MiB");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# end",
                "# Withdrawn:",
                "# ----",
                "########",
                "# \"old\"",
                "# 'old'",
                "# why?",
                "# \u7d42\u3002",
                "# end\ufeff",
                "# deny cert:a",
                "audit writes # all!"
            })
    void denyAppendedToACommentIsAMistake(String comment) {
        List<String> statements = List.of(
                "deny cert:b",
                "DENY\tCert:b ",
                "deny\u00a0\"cert:B c\"",
                "deny cert:\"B c\" # left",
                "deny anonymous",
                "deny token:b",
                "deny spiffe://a/b",
                "deny serial=0A",
                "deny Serial number: a of cert:b");
        for (String statement : statements) {
            assertThatThrownBy(() -> parse("mode enforce\n" + comment + statement), "%s", statement)
                    .hasMessageContaining("joined");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "deny cert:a|0|1",
                "' deny cert:a # returned'|0|1",
                "'#deny cert:a'|0|1",
                "Withdrawn: deny cert:a|1|0",
                "Write `deny cert:NAME`|0|0",
                "Write \"deny cert:NAME\"|0|0",
                "Leavers (deny serial:HEX)|0|0",
                "We deny anonymous callers|0|0",
                "grant/deny cert:NAME lines follow|0|0",
                "deny list|0|0"
            })
    void otherCommentsAreAcceptedAndWholeStatementsInThemReported(String comment, int warnings, int notes)
            throws Exception {
        Policy policy = parse("mode enforce\n#" + comment);

        assertThat(policy.hash()).isEqualTo(parse("mode enforce").hash());
        assertThat(policy.denyWarnings()).hasSize(warnings);
        assertThat(policy.notes()).hasSize(notes);
    }

    @Test
    void serialOfOneHolderSparesTheSameSerialFromAnotherIssuer() throws Exception {
        Policy policy = parse("grant cert:team read *\ndeny serial:02 of cert:team");

        assertThat(policy.denies(new Principal("cert:team", "2", false))).isTrue();
        assertThat(policy.denies(new Principal("cert:team", "3", false))).isFalse();
        assertThat(policy.denies(new Principal("cert:member", "2", true))).isFalse();
        assertThat(policy.denyWarnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"02,every issuer", "02 of cert:typo,has no grant", "12345678901234567890,looks decimal"})
    void doubtfulSerialGetsAWarning(String serial, String warning) throws Exception {
        assertThat(parse("deny serial:" + serial).denyWarnings())
                .singleElement()
                .asString()
                .contains(warning);
    }
}
