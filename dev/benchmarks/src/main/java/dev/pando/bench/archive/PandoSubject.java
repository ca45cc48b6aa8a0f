package dev.pando.bench.archive;

import dev.pando.bench.load.Children;
import dev.pando.testsupport.SeaweedFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The driver as a cluster of one with an archive. */
final class PandoSubject implements Subject {
    private static final String FULL_COPY_SUFFIX = ".backup.gz";

    private final Sites.Site site;
    private final Seed seed;
    private final Payer payer;

    PandoSubject(Sites sites, Seed seed, String... jvmFlags) throws IOException {
        this.site = sites.create("pando");
        this.seed = seed;
        List<String> flags = new ArrayList<>(awsFlags());
        flags.addAll(List.of(jvmFlags));
        this.payer = new Payer(flags, importingUrl(site.directory(), seed) + "&" + archiveOptions());
    }

    /** Starts the same application without an archive. */
    static Payer withoutBackup(Sites sites, Seed seed) throws IOException {
        return new Payer(List.of(), importingUrl(sites.newDirectory("pando"), seed));
    }

    /** Only one cluster may import a file, so each gets its own copy. */
    private static String importingUrl(Path directory, Seed seed) throws IOException {
        Path file = Files.copy(seed.file(), directory.resolve("seed.db"));
        return "jdbc:pando:" + directory.resolve("data") + "?import=" + file;
    }

    private String archiveOptions() {
        return "archive=" + site.location() + "&archive-interval=" + INTERVAL.toSeconds() + "s";
    }

    private List<String> awsFlags() {
        return List.of(
                "-Daws.endpointUrl=" + site.proxy().endpoint(),
                "-Daws.accessKeyId=" + SeaweedFs.ACCESS_KEY,
                "-Daws.secretAccessKey=" + SeaweedFs.SECRET_KEY,
                "-Daws.disableEc2Metadata=true");
    }

    @Override
    public String name() {
        return "Pando";
    }

    @Override
    public Payer payer() {
        return payer;
    }

    @Override
    public CountingProxy proxy() {
        return site.proxy();
    }

    @Override
    public void awaitFirstCopy() throws IOException, InterruptedException {
        site.proxy().awaitUpload(FULL_COPY_SUFFIX);
    }

    @Override
    public boolean repeatsFirstCopy(Request request) {
        return false; // the writes cause any later full copy, so it counts
    }

    @Override
    public boolean isCompaction(Request request) {
        return request.kind() == Request.Kind.PUT && request.target().contains(FULL_COPY_SUFFIX);
    }

    @Override
    public Duration restoreToFile() throws IOException {
        Path file = site.directory().resolve("restored.db");
        return restore("jdbc:sqlite:" + file, site.location(), file.toString());
    }

    /** Like {@link #restoreToFile}, but starts a new member, and measures until its first query has returned. */
    Duration restoreToMember() throws IOException {
        return restore("jdbc:pando:" + site.directory().resolve("restored") + "?restore-to=latest&" + archiveOptions());
    }

    private Duration restore(String url, String... export) throws IOException {
        List<String> arguments = new ArrayList<>();
        arguments.add(url);
        arguments.add(Long.toString(seed.orders().count()));
        arguments.add(Long.toString(seed.orders().checksum()));
        arguments.add(Long.toString(payer.total()));
        arguments.addAll(List.of(export));
        long startNanos = System.nanoTime();
        Process process = Children.launch(awsFlags(), RestoreProcess.class, arguments.toArray(String[]::new));
        Children.readLine(process);
        Duration elapsed = Processes.since(startNanos);
        Processes.awaitSuccess(process, "Pando's restore");
        return elapsed;
    }

    @Override
    public void stop() throws IOException {
        payer.close();
    }

    @Override
    public void close() throws IOException {
        try (site) {
            stop();
        }
    }
}
