package dev.pando.compatibility.api;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Repository;
import dev.pando.compatibility.harness.Sandbox;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AbstractModifier;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiField;
import japicmp.model.JApiImplementedInterface;
import japicmp.model.JApiMethod;
import japicmp.model.JApiParameter;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs japicmp on the exported types that the release's user docs show, and reports the source and binary
 * incompatibilities that {@code accepted-breaks.txt} does not list.
 */
public final class ApiCheck implements Check {
    /** The Spring Boot starter's dependencies, Flyway, SQLite and Jackson 3, which the CLI's jar does not contain. */
    private static final Pattern UNAVAILABLE_CLASSES = Pattern.compile(
            "(org\\.springframework|org\\.aopalliance|net\\.javacrumbs|org\\.flywaydb|org\\.sqlite|tools\\.jackson)\\..*");

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        List<Pattern> accepted = Files.readAllLines(Repository.gateFile("accepted-breaks.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Pattern::compile)
                .toList();
        return run(release, current, Manual.of(release), accepted);
    }

    /** @param accepted each matches the start of the problems that it excuses */
    static Result run(Build release, Build current, Manual manual, List<Pattern> accepted) throws IOException {
        List<JApiClass> classes = compare(release, current);
        ReleasedTypes types = new ReleasedTypes(release, classes);
        List<JApiClass> shown = classes.stream()
                .filter(types::isExported)
                .filter(type -> manual.shows(type.getFullyQualifiedName()))
                .toList();
        if (shown.isEmpty()) {
            return new Result("no types", List.of("the release's docs show no exported type"));
        }
        List<String> problems = shown.stream()
                .flatMap(type -> incompatibilities(type, types).stream())
                .filter(problem -> accepted.stream()
                        .noneMatch(pattern -> pattern.matcher(problem).lookingAt()))
                .toList();
        return new Result(shown.size() + " documented types", problems);
    }

    private static List<JApiClass> compare(Build release, Build current) throws IOException {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(classPath(release));
        options.setNewClassPath(classPath(current));
        options.getIgnoreMissingClasses().setIgnoreMissingClassRegularExpression(List.of(UNAVAILABLE_CLASSES));
        return new JarArchiveComparator(options).compare(archives(release), archives(current));
    }

    private static List<String> classPath(Build build) throws IOException {
        return Stream.of(build.publishedJars(), List.of(build.cliJar()), build.serviceAndStoreJars())
                .flatMap(List::stream)
                .distinct()
                .map(Object::toString)
                .toList();
    }

    private static List<JApiCmpArchive> archives(Build build) throws IOException {
        return build.publishedJars().stream()
                .map(jar -> new JApiCmpArchive(jar.toFile(), build.name()))
                .toList();
    }

    /** Skips released supertypes and members that name an internal type, so that internal types can be renamed. */
    private static List<String> incompatibilities(JApiClass type, ReleasedTypes types) {
        String name = type.getFullyQualifiedName();
        List<String> problems = new ArrayList<>(describe(name, type));
        if (type.getNewClass().isEmpty()) {
            return problems;
        }
        if (type.getSuperclass()
                .getOldSuperclassName()
                .filter(types::isInternal)
                .isEmpty()) {
            problems.addAll(describe(name + ", superclass", type.getSuperclass()));
        }
        for (JApiImplementedInterface implemented : type.getInterfaces()) {
            if (!types.isInternal(implemented.getFullyQualifiedName())) {
                problems.addAll(describe(name + ", interface " + implemented.getFullyQualifiedName(), implemented));
            }
        }
        for (JApiField field : type.getFields()) {
            if (field.getType().getOldTypeOptional().filter(types::isInternal).isEmpty()) {
                problems.addAll(describe(name + "#" + field.getName(), field));
            }
        }
        type.getConstructors().forEach(constructor -> problems.addAll(incompatibilities(name, constructor, types)));
        type.getMethods().forEach(method -> problems.addAll(incompatibilities(name, method, types)));
        return problems;
    }

    private static List<String> incompatibilities(String typeName, JApiBehavior member, ReleasedTypes types) {
        if (member.getAccessModifier()
                .getOldModifier()
                .filter(access -> !ReleasedTypes.isAccessible(access))
                .isPresent()) {
            return List.of(); // japicmp reports a package-private constructor too
        }
        List<String> parameters =
                member.getParameters().stream().map(JApiParameter::getType).toList();
        List<JApiCompatibility> parts = new ArrayList<>(member.getParameters());
        parts.add(member);
        boolean namesInternalType = parameters.stream().anyMatch(types::isInternal);
        if (member instanceof JApiMethod method) {
            parts.add(method.getReturnType());
            namesInternalType |= types.isInternal(method.getReturnType().getOldReturnType());
        }
        if (namesInternalType && member.getChangeStatus() != JApiChangeStatus.NEW) {
            return List.of();
        }
        String signature = typeName + "#" + member.getName() + "(" + String.join(", ", parameters) + ")";
        // japicmp takes a default method that overrides one of another interface for an abstract one.
        boolean hasBody =
                member.getAbstractModifier().getNewModifier().equals(Optional.of(AbstractModifier.NON_ABSTRACT));
        return parts.stream()
                .flatMap(part -> describe(signature, part).stream())
                .filter(problem ->
                        !hasBody || !problem.endsWith(JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE.name()))
                .toList();
    }

    private static List<String> describe(String name, JApiCompatibility element) {
        return element.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                // Giving an abstract method a default body is compatible, although japicmp reports it.
                .filter(change -> change.getType() != JApiCompatibilityChangeType.METHOD_ABSTRACT_NOW_DEFAULT)
                .map(change -> name + ": " + change.getType())
                .toList();
    }
}
