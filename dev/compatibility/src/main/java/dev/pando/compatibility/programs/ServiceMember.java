package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * A member with the services of {@link ServicesSample}. Its arguments are the highest protocol level, and then those of
 * {@link MemberRequests}.
 */
public final class ServiceMember {
    private ServiceMember() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        String[] memberArgs = Arrays.copyOfRange(args, 1, args.length);
        RaftOptions options = MemberRequests.options(memberArgs).maxProtocolLevel(Integer.parseInt(args[0]));
        MemberRequests.serve(
                new ServicesSample().register(options), memberArgs, ServiceHealth.before(ServiceMember::respond));
    }

    private static List<String> respond(String request, Member member) {
        String[] words = request.split(" ", -1);
        return switch (words[0]) {
            case "submit-up-to" -> ServicesSample.submitAndDump(member, Integer.parseInt(words[1]));
            case "await-ready" -> {
                member.awaitReady(StoredData.TIMEOUT);
                RowService.awaitMigration(member);
                yield List.of();
            }
            default -> throw new IllegalArgumentException("Unknown request: " + request);
        };
    }
}
