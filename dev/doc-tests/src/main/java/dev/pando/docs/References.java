package dev.pando.docs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The pages that are written from the code. */
final class References {
    private References() {}

    /**
     * What each of them has to say, by its name.
     *
     * @param pages where examples are looked for
     */
    static Map<String, String> write(Path root, List<Page> pages) throws IOException {
        Map<String, String> written = new LinkedHashMap<>();
        written.put(OptionsReference.PAGE, OptionsReference.write(root));
        written.put(CommandsReference.PAGE, CommandsReference.write());
        written.put(TypesReference.PAGE, TypesReference.write(root, pages));
        return written;
    }
}
