package dev.pando.compatibility.programs;

import dev.pando.PandoClient;
import java.io.IOException;
import java.util.List;

/** A client that runs the requests of {@link TicketCaller}. Its argument is a member's address. */
public final class TicketClient {
    private TicketClient() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        try (PandoClient client = PandoClient.connect(List.of(args[0]), StoredData.TIMEOUT)) {
            TicketCaller caller = new TicketCaller(service -> service.of(client));
            Requests.serve(caller::respond);
        }
    }
}
