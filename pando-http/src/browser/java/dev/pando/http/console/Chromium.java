package dev.pando.http.console;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import dev.pando.testsupport.RealClock;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Runs the system's Chromium headless, and collects its pages' errors and warnings. Not thread-safe. */
final class Chromium implements AutoCloseable {
    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome");

    /** Flags that disable Chromium's background network traffic. */
    private static final List<String> QUIET = List.of(
            "--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-quic");

    private final Playwright playwright;
    private final Browser browser;
    private final List<String> errors = new CopyOnWriteArrayList<>();

    Chromium() {
        // Assertions have their own timeout, of 5 s. Some wait for several of the console's polls, a second apart.
        PlaywrightAssertions.setDefaultAssertionTimeout(RealClock.TIMEOUT_MS);
        Path executable = find();
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(executable)
                        .setArgs(QUIET));
    }

    /** Returns the executable named by {@code -Dpando.chromium}, or else the first one on the path. */
    private static Path find() {
        String given = System.getProperty("pando.chromium");
        if (given != null) {
            return Path.of(given);
        }
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .flatMap(folder -> NAMES.stream().map(name -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "There is no Chromium on the path: install it, or say where it is with -Dpando.chromium=PATH"));
    }

    /** Opens a page in a profile of its own. */
    Page open(String url, int width, int height, ColorScheme scheme) {
        Page page = blank(width, height, scheme);
        page.navigate(url);
        return page;
    }

    Page blank(int width, int height, ColorScheme scheme) {
        return blank(
                new Browser.NewContextOptions().setViewportSize(width, height).setColorScheme(scheme));
    }

    Page blank(Browser.NewContextOptions options) {
        BrowserContext context = browser.newContext(options);
        context.setDefaultTimeout(RealClock.TIMEOUT_MS);
        Page page = context.newPage();
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") || message.type().equals("warning")) {
                errors.add(message.text());
            }
        });
        page.onPageError(errors::add);
        return page;
    }

    /** Returns all pages' console errors and warnings, exceptions, and content security policy violations. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    /** Discards the errors that contain the given text, which a test has caused on purpose. */
    void discardErrors(String part) {
        errors.removeIf(error -> error.contains(part));
    }

    /** Closes all pages, and discards their errors. */
    void reset() {
        browser.contexts().forEach(BrowserContext::close);
        errors.clear();
    }

    @Override
    public void close() {
        playwright.close();
    }
}
