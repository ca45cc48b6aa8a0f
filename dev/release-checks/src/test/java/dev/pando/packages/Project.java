package dev.pando.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/** A module of the build, as its POM describes it. */
record Project(Path folder, Element pom) {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    static Project in(Path folder) {
        try {
            return new Project(
                    folder,
                    DocumentBuilderFactory.newInstance()
                            .newDocumentBuilder()
                            .parse(folder.resolve("pom.xml").toFile())
                            .getDocumentElement());
        } catch (IOException | ParserConfigurationException | SAXException e) {
            throw new AssertionError("The POM in " + folder + " can't be read.", e);
        }
    }

    static Project root() {
        return in(ROOT);
    }

    /** Returns the published modules, without the root. */
    static List<Project> published() {
        return root().texts("modules/module").stream()
                .map(module -> in(ROOT.resolve(module)))
                .filter(module -> !module.text("properties/maven.deploy.skip").equals("true"))
                .toList();
    }

    String artifact() {
        return text("artifactId");
    }

    boolean hasJar() {
        return !text("packaging").equals("pom");
    }

    Path jar() {
        Path jar = folder.resolve("target").resolve(artifact() + "-" + root().text("version") + ".jar");
        if (!Files.exists(jar)) {
            throw new AssertionError(jar + " is missing: run `mvn verify`, which packages it first.");
        }
        return jar;
    }

    /** Returns the text of the first element at a path, or an empty string if there is none. */
    String text(String path) {
        List<String> found = texts(path);
        return found.isEmpty() ? "" : found.get(0);
    }

    List<String> texts(String path) {
        List<Element> found = List.of(pom);
        for (String name : path.split("/", -1)) {
            found = found.stream().flatMap(e -> children(e, name).stream()).toList();
        }
        return found.stream().map(e -> e.getTextContent().trim()).toList();
    }

    private static List<Element> children(Element parent, String name) {
        List<Element> found = new ArrayList<>();
        for (Node child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element element && element.getTagName().equals(name)) {
                found.add(element);
            }
        }
        return found;
    }

    @Override
    public String toString() {
        return artifact();
    }
}
