package dev.pando.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.AccessRole;
import dev.pando.Authorizer;
import dev.pando.core.encoding.Utf8Text;
import dev.pando.transport.Principal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Fuzzes the parser of the access file. A policy that parses must deny a certificate without a name, and allow what
 * each of its grants names. Its hash must not depend on line order, line endings, comments or a byte order mark.
 */
final class PolicyFuzzTest {
    private static final Principal WITHOUT_COMMON_NAME = Principal.of("cert:");

    @FuzzTest
    void parsePolicy(byte[] bytes) throws PolicyException {
        Policy policy;
        try {
            policy = PolicyParser.parse("policy", bytes);
        } catch (PolicyException expected) { // any other exception is a bug
            assertThat(expected.getMessage()).containsAnyOf("in line ", "no statements", "larger than", "not UTF-8");
            return;
        }
        assertThat(policy.allows(WITHOUT_COMMON_NAME, AccessRole.MONITOR, Authorizer.ANY, Authorizer.ANY))
                .isFalse();
        for (Grant grant : policy.grants()) {
            String group = grant.groupPattern().replace('*', 'x');
            String machine = grant.machinePattern().replace('*', 'x');
            assertThat(policy.allows(Principal.of(grant.principal()), grant.role(), group, machine))
                    .isTrue();
        }
        assertThat(PolicyParser.parse("policy", reversedWithCrlf(bytes)).hash()).isEqualTo(policy.hash());
    }

    private static byte[] reversedWithCrlf(byte[] bytes) {
        List<String> lines =
                new ArrayList<>(Utf8Text.decode(bytes, "policy").lines().toList());
        Collections.reverse(lines);
        return ("\ufeff# reversed\r\n" + String.join("\r\n", lines)).getBytes(UTF_8);
    }
}
