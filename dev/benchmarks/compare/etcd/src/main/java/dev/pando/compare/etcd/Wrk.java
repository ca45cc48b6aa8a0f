package dev.pando.compare.etcd;

import static com.google.common.base.Verify.verify;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Sends HTTP puts of 10,000 keys with wrk. */
final class Wrk {
    private static final String SCRIPT = """
            local puts, worker = {}
            succeeded = 0
            function setup(thread) worker = thread end
            function init(args)
              for i = 1, 10000 do
                local key = string.format("%04d", i - 1)
                puts[i] = wrk.format(args[1], (args[2]:gsub("0000", key)), nil, (args[3]:gsub("0000", key)))
              end
            end
            function request() return puts[math.random(#puts)] end
            function response(status) if status >= 200 and status < 300 then succeeded = succeeded + 1 end end
            function done(summary)
              local ok, e = worker:get("succeeded"), summary.errors
              print("", ok * 1e6 / summary.duration, summary.requests - ok, e.connect + e.read + e.write + e.timeout)
            end
            """;

    /** wrk's own report, and the three numbers that the script prints. Tabs separate them. */
    private static final int OUTPUT_FIELDS = 4;

    private Wrk() {}

    /** The rate of 2xx responses per second, and the number of other responses and socket errors. */
    record Result(double rate, double errors) {}

    static Result run(Cluster cluster, int member, int connections, int seconds) throws Exception {
        Path script = Files.writeString(cluster.dir.resolve("put.lua"), SCRIPT);
        Subject.Request put = cluster.subject.put();
        var builder = new ProcessBuilder("wrk", "-t1", "-c" + connections, "-d" + seconds, "--timeout=30");
        builder.command().addAll(List.of("-s" + script, "http://" + cluster.http(member)));
        builder.command().addAll(List.of("--", put.method(), put.path(), put.body()));
        Process wrk = builder.redirectErrorStream(true).start();
        String output = new String(wrk.getInputStream().readAllBytes(), UTF_8);
        String[] fields = output.split("\t", -1);
        int exitCode = wrk.waitFor();
        verify(exitCode == 0 && fields.length == OUTPUT_FIELDS, "wrk failed: %s", output);
        double rate = Double.parseDouble(fields[1]);
        double otherResponses = Double.parseDouble(fields[2]);
        double socketErrors = Double.parseDouble(fields[3]);
        return new Result(rate, otherResponses + socketErrors);
    }
}
