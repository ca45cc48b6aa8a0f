package dev.pando.mutants;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Compiles a mutant's edited files against the built project. */
final class MutantCompiler {
    private final Path root;
    private final String classPath;

    /**
     * @param root the project root
     * @param classPath the built classes of all modules
     */
    MutantCompiler(Path root, String classPath) {
        this.root = root;
        this.classPath = classPath;
    }

    /**
     * Compiles a mutant.
     *
     * @param folder an empty directory for the sources and classes
     * @return the class directory
     * @throws UnusableMutantException if the mutant no longer applies or does not compile
     */
    Path compile(Mutant mutant, Path folder) throws IOException, UnusableMutantException {
        List<Path> sources = writeSources(mutant, folder.resolve("sources"));
        Path classes = Files.createDirectories(folder.resolve("classes"));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IOException("There is no Java compiler here: mutants need a JDK, not a JRE.");
        }
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        try (StandardJavaFileManager files =
                compiler.getStandardFileManager(diagnostics, Locale.ROOT, StandardCharsets.UTF_8)) {
            List<String> options = List.of(
                    "-proc:none",
                    "-nowarn",
                    "-g",
                    "-implicit:none",
                    "--release",
                    "25",
                    "-cp",
                    classPath,
                    "-d",
                    classes.toString());
            boolean compiled = compiler.getTask(
                            null, files, diagnostics, options, null, files.getJavaFileObjectsFromPaths(sources))
                    .call();
            if (!compiled) {
                throw new UnusableMutantException(Outcome.State.DOES_NOT_COMPILE, firstError(diagnostics));
            }
        }
        return classes;
    }

    /** Returns the text of each edited file, by its path relative to a source folder. */
    Map<Path, String> editedSources(Mutant mutant) throws IOException, UnusableMutantException {
        Map<Path, String> changed = new LinkedHashMap<>();
        for (Edit edit : mutant.edits()) {
            Path target = edit.module().relative(edit.name());
            String before = changed.get(target);
            changed.put(target, edit.applyTo(before == null ? read(edit) : before));
        }
        return changed;
    }

    private List<Path> writeSources(Mutant mutant, Path folder) throws IOException, UnusableMutantException {
        List<Path> written = new ArrayList<>();
        for (Map.Entry<Path, String> entry : editedSources(mutant).entrySet()) {
            Path target = folder.resolve(entry.getKey());
            Path parent = target.getParent();
            if (parent != null) {
                Files.createDirectories(parent);
            }
            written.add(Files.writeString(target, entry.getValue()));
        }
        return written;
    }

    private String read(Edit edit) throws IOException, UnusableMutantException {
        Path source = root.resolve(edit.module().source(edit.name()));
        if (!Files.exists(source)) {
            throw new UnusableMutantException(Outcome.State.APPLIES_NO_MORE, "There is no " + source + " any more.");
        }
        return Files.readString(source);
    }

    private static String firstError(DiagnosticCollector<JavaFileObject> diagnostics) {
        return diagnostics.getDiagnostics().stream()
                .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
                .map(Object::toString)
                .findFirst()
                .orElse("The compiler reported no error message.");
    }
}
