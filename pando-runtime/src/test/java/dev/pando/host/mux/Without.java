package dev.pando.host.mux;

import java.lang.reflect.Method;
import java.util.Set;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Leaves out the inherited tests that do not apply to a subclass. */
record Without(String reason, Set<String> tests) implements ExecutionCondition {
    static final Without UNREACHABLE_GROUPS = new Without(
            "A host rejects a channel to a group that does not listen.",
            Set.of("anAddressWithoutAListenerIsUnreachable"));

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        return context.getTestMethod()
                        .map(Method::getName)
                        .filter(tests::contains)
                        .isPresent()
                ? ConditionEvaluationResult.disabled(reason)
                : ConditionEvaluationResult.enabled("It applies.");
    }
}
