package dev.pando.spring.boot;

import dev.pando.MachineType;
import dev.pando.Member;
import java.util.Objects;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Lets an unchanged application start as a witness: a member that votes, but runs no state machines. The application's
 * beans call {@link Member#machine} while they are created, which a witness rejects. The member bean is therefore a
 * proxy that returns an {@link UnservedMachine}, which fails only when it is used. Stateless.
 */
final class WitnessBean implements MethodInterceptor {
    private WitnessBean() {}

    static Member of(Member witness) {
        ProxyFactory factory = new ProxyFactory(witness);
        factory.addAdvice(new WitnessBean());
        return (Member) factory.getProxy();
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        if (call.getMethod().getName().equals("machine")) {
            MachineType<?, ?> type = (MachineType<?, ?>) Objects.requireNonNull(call.getArguments()[0], "type");
            String reason = "This instance is a witness (pando.witness), so it does not run the state machine '"
                    + type.name() + "'. Make the call on a full member.";
            return new UnservedMachine<>(type, reason);
        }
        return call.proceed();
    }
}
