package dev.pando.bench.archive;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Copies HTTP/1.1 requests unchanged, so that their signatures stay valid. One thread uses an instance. */
final class RequestCopier {
    private final InputStream in;
    private final OutputStream out;
    private final byte[] buffer = new byte[1 << 16];

    RequestCopier(InputStream in, OutputStream out) {
        this.in = new BufferedInputStream(in);
        this.out = new BufferedOutputStream(out);
    }

    /**
     * Copies the next request.
     *
     * @throws EOFException if the client has closed the connection
     */
    Request copyNext() throws IOException {
        String[] requestLine = copyLine().split(" ", -1);
        Map<String, String> headers = copyHeaders();
        out.flush(); // the client may wait for "100 Continue"
        long bodyBytes = "chunked".equals(headers.get("transfer-encoding"))
                ? copyChunks()
                : copyBytes(Long.parseLong(headers.getOrDefault("content-length", "0")));
        out.flush();
        return new Request(requestLine[0], requestLine[1], bodyBytes);
    }

    private Map<String, String> copyHeaders() throws IOException {
        Map<String, String> headers = new HashMap<>();
        for (String line = copyLine(); !line.isEmpty(); line = copyLine()) {
            String[] nameAndValue = line.toLowerCase(Locale.ROOT).split(":", 2);
            headers.put(nameAndValue[0], nameAndValue[1].strip());
        }
        return headers;
    }

    private long copyChunks() throws IOException {
        long totalBytes = 0;
        for (long size = copyChunkSize(); size > 0; size = copyChunkSize()) {
            totalBytes += copyBytes(size);
            copyLine();
        }
        copyHeaders(); // the trailer
        return totalBytes;
    }

    private long copyChunkSize() throws IOException {
        return Long.parseLong(copyLine().split(";", 2)[0], 16);
    }

    private long copyBytes(long count) throws IOException {
        long remaining = count;
        while (remaining > 0) {
            int read = in.read(buffer, 0, (int) Math.min(buffer.length, remaining));
            if (read < 0) {
                throw new EOFException();
            }
            out.write(buffer, 0, read);
            remaining -= read;
        }
        return count;
    }

    private String copyLine() throws IOException {
        StringBuilder line = new StringBuilder();
        while (true) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            out.write(next);
            if (next == '\n') {
                return line.toString().strip();
            }
            line.append((char) next);
        }
    }
}
