package dev.pando.testkit.world;

import dev.pando.Archive;
import dev.pando.ArchiveStore;
import dev.pando.archive.ArchiveReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** An archive's store on the heap, whose calls a test can delay or fail. */
final class MemoryArchive implements ArchiveStore {
    final TreeMap<String, byte[]> objects = new TreeMap<>();
    final List<String> requests = new ArrayList<>();

    /** Runs before and after each change, and before each listing. */
    Fault fault = () -> {};

    interface Fault {
        void strike() throws IOException;
    }

    void goDown() {
        fault = () -> {
            throw new IOException("The bucket is down.");
        };
    }

    void comeBack() {
        fault = () -> {};
    }

    /** Returns the same objects without faults. */
    ArchiveReader reader() {
        MemoryArchive copy = new MemoryArchive();
        copy.objects.putAll(objects);
        return new ArchiveReader(copy, "memory");
    }

    List<Archive.Span> spans() throws IOException {
        return reader().spans();
    }

    List<String> bases() {
        return objects.keySet().stream().filter(name -> name.endsWith(".gz")).toList();
    }

    @Override
    public void put(String name, Content content) throws IOException {
        requests.add("put");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        content.writeTo(out);
        fault.strike();
        objects.put(name, out.toByteArray());
        fault.strike(); // the response is lost
    }

    @Override
    public InputStream open(String name) throws IOException {
        byte[] content = objects.get(name);
        if (content == null) {
            throw new NoSuchFileException(name);
        }
        return new ByteArrayInputStream(content);
    }

    @Override
    public List<Item> list(String folder) throws IOException {
        requests.add("list");
        fault.strike();
        return objects.entrySet().stream()
                .filter(object -> object.getKey().startsWith(folder))
                .map(object -> new Item(object.getKey(), object.getValue().length))
                .toList();
    }

    @Override
    public void delete(List<String> names) throws IOException {
        requests.add("delete");
        for (String name : names.reversed()) {
            fault.strike();
            objects.remove(name);
        }
    }

    @Override
    public void deleteAbandonedUploads(String folder) {}

    @Override
    public void close() {}
}
