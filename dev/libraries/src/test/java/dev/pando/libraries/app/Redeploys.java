package dev.pando.libraries.app;

import java.io.File;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Deploys {@link Service} twice on one thread, in a new class loader each time, as an application server does. */
public final class Redeploys {
    private static final long COLLECTION_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(90);

    private Redeploys() {}

    /** Takes the application's class path, a directory and an address. */
    public static void main(String[] args) throws Exception {
        // RocksDB starts a process. The JDK's thread that waits for it would inherit the first deployment's class
        // loader.
        new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-version")
                .start()
                .waitFor();
        ReferenceQueue<ClassLoader> collected = new ReferenceQueue<>();
        Reference<ClassLoader> first = new WeakReference<>(deploy(args[0], Path.of(args[1]), args[2]), collected);
        deploy(args[0], Path.of(args[1]), args[2]);
        long start = System.nanoTime();
        while (!first.refersTo(null) && System.nanoTime() - start < COLLECTION_TIMEOUT_NANOS) {
            System.gc(); // the last threads end on their own, so one collection may come too early
            collected.remove(500);
        }
        System.out.println("collected: " + first.refersTo(null));
    }

    private static ClassLoader deploy(String classPath, Path directory, String address) throws Exception {
        List<URL> urls = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        Thread thread = Thread.currentThread();
        ClassLoader former = thread.getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            thread.setContextClassLoader(loader);
            List<?> seen = (List<?>) loader.loadClass(Redeploys.class.getPackageName() + ".Service")
                    .getMethod("run", Path.class, String.class, boolean.class)
                    .invoke(null, directory, address, true);
            System.out.println(seen.subList(1, seen.size()));
            return loader;
        } finally {
            thread.setContextClassLoader(former);
        }
    }
}
