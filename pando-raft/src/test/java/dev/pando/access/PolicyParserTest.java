package dev.pando.access;

import static dev.pando.AccessRole.ADMIN;
import static dev.pando.AccessRole.READ;
import static dev.pando.AccessRole.WRITE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.transport.Principal;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The syntax of an access file, and what its statements allow. */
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
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void wayOfSavingDoesNotChangeThePolicy(String charset) throws Exception {
        String saved = "\ufeff# \"teams\r\n\r\n\tDENY\u00a0cert:old \r Grant\t\"cert:team\"  WRITE a/* # comment\r\n";

        String hash = PolicyParser.parse("policy", saved.getBytes(Charset.forName(charset)))
                .hash();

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
                "deny \"cert:a",
                "mode audit",
                "mode off",
                "# truncated\0\0",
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
}
