package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the release profile enforces the metadata that Maven Central requires. The BOM has no parent, so it needs
 * its own copy of the release profile's rules.
 */
final class ReleaseProfileTest {
    private static final String RULES =
            "profiles/profile/build/plugins/plugin/executions/execution/configuration/rules/";

    @ParameterizedTest
    @ValueSource(strings = {".", "pando-bom"})
    void requiresWhatMavenCentralRequires(String folder) {
        Project project = Project.in(Project.root().folder().resolve(folder));

        assertThat(project.texts(RULES + "requireReleaseVersion")).hasSize(1);
        assertThat(project.texts(RULES + "requireProperty/property"))
                .containsExactly(
                        "project.model.name", // project.name falls back to the artifact id
                        "project.description",
                        "project.url",
                        "project.licenses[0].name",
                        "project.licenses[0].url",
                        "project.developers[0].name",
                        "project.scm.url",
                        "project.scm.connection");
    }
}
