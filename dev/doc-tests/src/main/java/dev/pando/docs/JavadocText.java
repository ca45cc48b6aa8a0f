package dev.pando.docs;

import com.sun.source.doctree.DocCommentTree;
import com.sun.source.doctree.DocTree;
import com.sun.source.doctree.EntityTree;
import com.sun.source.doctree.LinkTree;
import com.sun.source.doctree.LiteralTree;
import com.sun.source.doctree.StartElementTree;
import com.sun.source.doctree.TextTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Extracts Javadoc comments from source files as Markdown. */
final class JavadocText {
    /** Comments keyed by type or by {@code Type.method}. Among overloads, the first commented one wins. */
    private final Map<String, String> comments = new LinkedHashMap<>();

    private JavadocText() {}

    static JavadocText read(List<Path> sources) throws IOException {
        JavadocText text = new JavadocText();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            DocTrees trees = DocTrees.instance(task);
            for (CompilationUnitTree unit : task.parse()) {
                text.new Scanner(trees).scan(unit, null);
            }
        }
        return text;
    }

    /** Returns a comment without its block tags, or an empty string if there is none. */
    String of(String name) {
        return comments.getOrDefault(name, "");
    }

    private final class Scanner extends TreePathScanner<@Nullable Void, @Nullable Void> {
        private final DocTrees trees;

        Scanner(DocTrees trees) {
            this.trees = trees;
        }

        @Override
        public @Nullable Void visitClass(ClassTree type, @Nullable Void nothing) {
            note(enclosing(getCurrentPath()) + type.getSimpleName());
            return super.visitClass(type, null);
        }

        @Override
        public @Nullable Void visitMethod(MethodTree method, @Nullable Void nothing) {
            String name = enclosing(getCurrentPath()) + method.getName();
            // A getter shares its option's name, but the setter has the full description.
            if (!method.getParameters().isEmpty() || !comments.containsKey(name)) {
                note(name);
            }
            return super.visitMethod(method, null);
        }

        private void note(String name) {
            DocCommentTree comment = trees.getDocCommentTree(getCurrentPath());
            if (comment != null) {
                comments.putIfAbsent(name, markdown(comment.getFullBody()));
            }
        }

        private static String enclosing(TreePath path) {
            StringBuilder names = new StringBuilder();
            for (TreePath at = path.getParentPath(); at != null; at = at.getParentPath()) {
                if (at.getLeaf() instanceof ClassTree type) {
                    names.insert(0, type.getSimpleName() + ".");
                }
            }
            return names.toString();
        }
    }

    private static String markdown(List<? extends DocTree> body) {
        StringBuilder text = new StringBuilder();
        for (DocTree part : body) {
            text.append(markdown(part));
        }
        return text.toString().replaceAll("\\s*\\R\\s*", " ").strip();
    }

    private static String markdown(DocTree part) {
        if (part instanceof TextTree plain) {
            return plain.getBody();
        }
        if (part instanceof LiteralTree code) {
            return "`" + code.getBody().getBody() + "`";
        }
        if (part instanceof LinkTree link) {
            String label = markdown(link.getLabel());
            return label.isEmpty() ? "`" + signature(link.getReference().getSignature()) + "`" : label;
        }
        if (part instanceof EntityTree entity) {
            return "&" + entity.getName() + ";";
        }
        return part instanceof StartElementTree element && element.getName().contentEquals("p") ? " " : "";
    }

    private static String signature(String reference) {
        String name = reference.replaceAll("\\(.*", "");
        return name.startsWith("#") ? name.substring(1) : name.replace('#', '.');
    }
}
