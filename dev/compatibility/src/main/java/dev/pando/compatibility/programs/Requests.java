package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;

/** Serves the requests that a compatibility check writes to standard input. Each response ends with {@link #DONE}. */
public final class Requests {
    public static final String DONE = "done";

    interface Responder {
        List<String> respond(String request) throws InterruptedException;
    }

    private Requests() {}

    /** Returns when standard input ends. */
    static void serve(Responder responder) throws IOException, InterruptedException {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String request = requests.readLine(); request != null; request = requests.readLine()) {
            responder.respond(request).forEach(System.out::println);
            System.out.println(DONE);
        }
    }
}
