package dev.pando.applications;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Codec;
import dev.pando.QueryType;
import dev.pando.applications.Request.Audit;
import dev.pando.applications.Request.Post;
import dev.pando.applications.Request.Settle;
import dev.pando.applications.Result.Booked;
import dev.pando.applications.Result.Declined;
import dev.pando.applications.Result.Totals;
import java.time.Instant;
import java.util.Optional;
import java.util.StringJoiner;

/** The application's own codecs, which write fields with a space between them. Only the last field may contain one. */
final class TextCodecs {
    static final Codec<Posting> POSTINGS = new PostingCodec();
    static final QueryType<Audit, Totals> AUDITS =
            new QueryType<>(new RequestCodec<>(Audit.class), new ResultCodec<>(Totals.class));
    static final Types TYPES = Types.of(new RequestCodec<>(Request.class), new ResultCodec<>(Result.class), AUDITS);

    private TextCodecs() {}

    private record RequestCodec<T extends Request>(Class<T> type) implements Codec<T> {
        @Override
        public byte[] encode(T request) {
            if (request instanceof Post post) {
                return join("post", post.account(), post.amount(), post.note());
            }
            if (request instanceof Audit audit) {
                return join("audit", audit.prefix(), audit.passes());
            }
            return join("settle", ((Settle) request).account());
        }

        @Override
        public T decode(byte[] bytes) {
            String[] fields = split(bytes, 4);
            Request request = switch (fields[0]) {
                case "post" -> new Post(fields[1], Long.parseLong(fields[2]), fields[3]);
                case "audit" -> new Audit(fields[1], Integer.parseInt(fields[2]));
                case "settle" -> new Settle(fields[1]);
                default -> throw new IllegalArgumentException("Unknown request: " + fields[0]);
            };
            return type.cast(request);
        }
    }

    /** Omits the currency, because only a JSON result may gain a field before the new version is active. */
    private record ResultCodec<T extends Result>(Class<T> type) implements Codec<T> {
        @Override
        public byte[] encode(T result) {
            if (result instanceof Booked booked) {
                String previous = booked.previous().map(Instant::toString).orElse("");
                return join("booked", booked.balance(), booked.at(), previous);
            }
            if (result instanceof Totals totals) {
                return join("totals", totals.postings(), totals.amount(), totals.checksum());
            }
            return join("declined", ((Declined) result).balance());
        }

        @Override
        public T decode(byte[] bytes) {
            String[] fields = split(bytes, 4);
            long number = Long.parseLong(fields[1]);
            Result result = switch (fields[0]) {
                case "booked" -> new Booked(number, Instant.parse(fields[2]), optionalTime(fields[3]), null);
                case "totals" -> new Totals(number, Long.parseLong(fields[2]), Long.parseLong(fields[3]));
                case "declined" -> new Declined(number);
                default -> throw new IllegalArgumentException("Unknown result: " + fields[0]);
            };
            return type.cast(result);
        }

        private static Optional<Instant> optionalTime(String field) {
            return field.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(field));
        }
    }

    private static final class PostingCodec implements Codec<Posting> {
        @Override
        public byte[] encode(Posting row) {
            return join(
                    row.index(),
                    row.account(),
                    row.amount(),
                    row.balance(),
                    row.at().toEpochMilli(),
                    row.note());
        }

        @Override
        public Posting decode(byte[] bytes) {
            String[] fields = split(bytes, 6);
            long amount = Long.parseLong(fields[2]);
            long balance = Long.parseLong(fields[3]);
            Instant at = Instant.ofEpochMilli(Long.parseLong(fields[4]));
            return new Posting(Long.parseLong(fields[0]), fields[1], amount, balance, at, fields[5]);
        }
    }

    private static byte[] join(Object... fields) {
        StringJoiner text = new StringJoiner(" ");
        for (Object field : fields) {
            text.add(field.toString());
        }
        return text.toString().getBytes(UTF_8);
    }

    private static String[] split(byte[] bytes, int maxFields) {
        return new String(bytes, UTF_8).split(" ", maxFields);
    }
}
