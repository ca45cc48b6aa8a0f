package dev.pando.http.console;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The controls of a service's sections in the console. */
record ServicePage(Page page) {
    static final int DESKTOP_WIDTH = 1_366;
    static final int PHONE_WIDTH = 400;
    static final int HEIGHT = 768;

    static String[] numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(String::valueOf).toArray(String[]::new);
    }

    Locator button(String within, String name) {
        return page.locator(within)
                .getByRole(
                        AriaRole.BUTTON,
                        new Locator.GetByRoleOptions().setName(name).setExact(true));
    }

    Locator tables() {
        return page.locator("#data select");
    }

    Locator searchBox() {
        return page.locator("#data [name=prefix]");
    }

    Locator editor() {
        return page.locator("#data textarea");
    }

    Locator note() {
        return page.locator("#data [role=status]");
    }

    Locator cells() {
        return page.locator("#data td");
    }

    Locator firstColumn() {
        return page.locator("#data td:first-child");
    }

    Locator result() {
        return page.locator("#call output");
    }

    void showTables() {
        button("#data", "Show tables").click();
    }

    void search(String prefix) {
        searchBox().fill(prefix);
        searchBox().press("Enter");
    }

    void runSql(String statement) {
        editor().fill(statement);
        editor().press("Control+Enter");
    }

    /** Runs a query, or opens the confirmation of a command. */
    void submit(String name, String json) {
        page.locator("#call select").selectOption(name);
        page.locator("#call textarea").fill(json);
        page.locator("#call .editor button").click();
    }

    void confirm() {
        page.locator("dialog [type=submit]").click();
    }

    /** Runs an action, and returns the request that it sends to a matching URL before the server has received it. */
    Route hold(String glob, Runnable action) {
        List<Route> held = new ArrayList<>();
        // The handler stays, because removing a page's last one releases the requests that it holds.
        page.route(glob, route -> {
            if (held.isEmpty()) {
                held.add(route);
            } else {
                route.resume();
            }
        });
        action.run();
        page.waitForCondition(() -> !held.isEmpty());
        return held.getFirst();
    }
}
