package dev.pando.packages;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.yaml.snakeyaml.Yaml;

/** One object of a Kubernetes manifest, or a Compose file, whose kind is empty. */
record Manifest(String kind, JsonObject json) {

    static List<Manifest> in(Path file) {
        List<Manifest> all = new ArrayList<>();
        try (Reader reader = Files.newBufferedReader(file)) {
            for (Object document : new Yaml().loadAll(reader)) {
                JsonObject json = new Gson().toJsonTree(document).getAsJsonObject();
                all.add(new Manifest(json.has("kind") ? json.get("kind").getAsString() : "", json));
            }
        } catch (IOException e) {
            throw new AssertionError(file + " can't be read.", e);
        }
        return all;
    }

    /** Returns the element at a slash-separated path, in which numbers are list indexes. */
    JsonElement at(String path) {
        JsonElement found = json;
        for (String name : path.split("/", -1)) {
            found = name.matches("\\d+")
                    ? found.getAsJsonArray().get(Integer.parseInt(name))
                    : found.getAsJsonObject().get(name);
        }
        return found;
    }

    List<String> texts(String path) {
        return at(path).getAsJsonArray().asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    /** Returns the entries of the map at a path. */
    Map<String, String> entries(String path) {
        Map<String, String> entries = new TreeMap<>();
        at(path).getAsJsonObject().asMap().forEach((name, value) -> entries.put(name, value.getAsString()));
        return entries;
    }

    /** Returns the first container's environment variables that have literal values. */
    Map<String, String> environment() {
        return environment("spec/template/spec/containers/0/env");
    }

    /** Returns the variables in the list at the path that have literal values. */
    Map<String, String> environment(String path) {
        Map<String, String> environment = new TreeMap<>();
        for (JsonElement variable : at(path).getAsJsonArray()) {
            JsonElement value = variable.getAsJsonObject().get("value");
            if (value != null) {
                environment.put(variable.getAsJsonObject().get("name").getAsString(), value.getAsString());
            }
        }
        return environment;
    }
}
