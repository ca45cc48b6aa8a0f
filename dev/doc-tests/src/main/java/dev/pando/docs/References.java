package dev.pando.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Generates the reference pages from the code. The script {@code dev/doc-tests/references} runs this class. */
public final class References {
    private References() {}

    /** Overwrites the pages under the system property {@code pando.root}, by default the working directory. */
    public static void main(String[] args) throws IOException {
        Path root = Path.of(System.getProperty("pando.root", "."));
        for (Map.Entry<String, String> page : generate(root).entrySet()) {
            Files.writeString(root.resolve(page.getKey()), page.getValue());
        }
    }

    /** Returns the text of each generated file, keyed by its path relative to {@code root}. */
    static Map<String, String> generate(Path root) throws IOException {
        Map<String, String> pages = new LinkedHashMap<>();
        pages.put(OptionsReference.PAGE, OptionsReference.write(root) + LimitsReference.write(root));
        pages.put(CommandsReference.PAGE, CommandsReference.write());
        pages.put(CommandsReference.SETTING_KEYS, CommandsReference.settingKeys());
        return pages;
    }
}
