package dev.pando.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.jdbc.internal.connection.Errors;
import org.junit.jupiter.api.Test;

final class SqlErrorsTest {
    @Test
    void commitWithoutAResponseHasAnUnknownOutcome() {
        ErrorReport report = ErrorReport.of(SqlErrors.of(Errors.unknownOutcome("Lost.", null), /* mayWrite= */ true));

        assertThat(report)
                .isEqualTo(new ErrorReport(
                        ExitCode.UNKNOWN,
                        "The outcome is unknown, so check the data before you retry. The transaction may or may not be"
                                + " committed. Lost."));
    }
}
