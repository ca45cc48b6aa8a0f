import com.example.Shop;
import com.example.TableShop;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.http.HttpServer;
import dev.pando.http.Shipping;
import java.io.IOException;

/** Serves the shop and {@link Shipping} for service_client_test.py, until its standard input ends. */
public final class ServiceServer {
    private ServiceServer() {}

    public static void main(String[] args) throws IOException {
        RaftOptions withShop =
                TableShop.HANDLERS.onOutbox(Shop.EMAILS, (id, email) -> {}).register(Raft.options());
        RaftOptions options = Shipping.HANDLERS.register(withShop);
        try (Member member = options.ephemeral().start(":0");
                HttpServer server = HttpServer.start(member, ":0", Shop.SERVICE, Shipping.SERVICE)) {
            System.out.println(server.uri());
            System.in.readAllBytes();
        }
    }
}
