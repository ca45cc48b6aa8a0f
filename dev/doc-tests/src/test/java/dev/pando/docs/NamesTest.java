package dev.pando.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.docs.Page.Span;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the types, members and CLI flags named in inline code exist. */
@Tag("extended")
final class NamesTest {
    /** Matches names such as {@code Member.leave}, {@code SegmentedLog} and {@code Change.Promote}. */
    private static final Pattern TYPE =
            Pattern.compile("([A-Z][a-z0-9]+(?:[A-Z][A-Za-z0-9]*)?)(?:\\.([A-Za-z][A-Za-z0-9_]*))?(?:\\(.*\\))?");

    private static final Pattern DECLARED = Pattern.compile("\\b(?:class|interface|record|enum)\\s+([A-Z]\\w*)");

    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z-]+");

    private static final Pattern DECLARED_OPTION = Pattern.compile("\"(--[a-z][a-z-]+)\"");

    /** Types from other projects that the documentation mentions. */
    private static final Set<String> EXTERNAL_TYPES = Set.of(
            "BackupEngine",
            "GenerationType",
            "JavaTimeModule",
            "JdbcTemplate",
            "Jdbi",
            "ManagedTransactionFactory",
            "RestartPreventExitStatus",
            "OptimisticTransactionDB",
            "TimedPut",
            "TransactionDB",
            "TtlDB",
            "EventSource",
            "StatefulSet",
            "ConfigMap",
            "PodDisruptionBudget",
            "ServiceMonitor",
            "NetworkPolicy",
            "LockRegistry",
            "DistributedLock",
            "LockProvider");

    private static final List<String> LIBRARIES = List.of(
            "java.lang.",
            "java.util.",
            "java.util.concurrent.",
            "java.util.concurrent.atomic.",
            "java.math.",
            "java.io.",
            "java.nio.",
            "java.nio.file.",
            "java.sql.",
            "java.time.",
            "java.nio.channels.",
            "java.net.",
            "javax.net.ssl.");

    @Test
    void namedTypesAndTheirMembersExist() throws IOException {
        Map<String, String> sources = sourcesByType();
        List<String> unknown = new ArrayList<>();
        for (Page page : Documentation.PAGES) {
            for (Span code : describesCurrentCode(page) ? page.codes() : List.<Span>of()) {
                Matcher name = TYPE.matcher(code.text());
                if (name.matches() && !exists(name.group(1), name.group(2), sources)) {
                    unknown.add(page.name() + ":" + code.line() + " " + code.text());
                }
            }
        }
        assertThat(unknown).isEmpty();
    }

    @Test
    void namedOptionsExist() throws IOException {
        // Flags of kubectl, Spring and java.
        Set<String> options = new HashSet<>(Set.of("--replicas", "--pando", "--add-modules", "--enable-native-access"));
        for (Path file : Documentation.sources()) {
            Matcher declared = DECLARED_OPTION.matcher(Files.readString(file));
            while (declared.find()) {
                options.add(declared.group(1));
            }
        }
        List<String> unknown = new ArrayList<>();
        for (Page page : Documentation.PAGES) {
            for (Span code : describesCurrentCode(page) ? page.codes() : List.<Span>of()) {
                Matcher option = OPTION.matcher(code.text());
                while (option.find()) {
                    if (!options.contains(option.group())) {
                        unknown.add(page.name() + ":" + code.line() + " " + code.text());
                    }
                }
            }
        }
        assertThat(unknown).isEmpty();
    }

    /** Excludes pages that describe other projects or earlier versions. */
    private static boolean describesCurrentCode(Page page) {
        return !page.name().matches("CHANGELOG.md|docs/guide/coming-from.md|dev/benchmarks/.*");
    }

    private static boolean exists(String type, @Nullable String member, Map<String, String> sources) {
        String source = sources.get(type);
        if (source != null
                && (member == null
                        || Pattern.compile("\\b" + member + "\\b")
                                .matcher(source)
                                .find())) {
            return true;
        }
        // A single capitalised word may be a state, a column or a value instead of a type.
        boolean isSurelyAType = source != null || type.matches("[A-Z][a-z0-9]+[A-Z].*") || member != null;
        return !isSurelyAType || EXTERNAL_TYPES.contains(type) || isJdkType(type);
    }

    private static boolean isJdkType(String type) {
        for (String packageName : LIBRARIES) {
            try {
                Class.forName(packageName + type, false, NamesTest.class.getClassLoader());
                return true;
            } catch (ClassNotFoundException e) {
                // Try the next package.
            }
        }
        return false;
    }

    /** Maps each type name to the concatenated sources that declare it. */
    private static Map<String, String> sourcesByType() throws IOException {
        Map<String, String> sources = new HashMap<>();
        for (Path file : Documentation.sources()) {
            String source = Files.readString(file);
            Matcher declared = DECLARED.matcher(source);
            while (declared.find()) {
                sources.merge(declared.group(1), source, String::concat);
            }
        }
        return sources;
    }
}
