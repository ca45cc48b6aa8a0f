// Rejects the terms listed in vocabulary.txt, and names their replacements. Standard input lists the files to check.

import { readFileSync } from "node:fs";

const lines = (file) => readFileSync(file, "utf8").split(/\r?\n/);
const entries = lines(new URL("vocabulary.txt", import.meta.url)).filter((line) => line && !line.startsWith("#"));
const allowed = entries.filter((line) => line.startsWith("= ")).map((line) => line.slice(2));
const rules = entries
  .filter((line) => !line.startsWith("= "))
  .map((line) => line.split(": "))
  .map(([pattern, replacement]) => ({ pattern: new RegExp(`\\b(${pattern})\\b`, "i"), replacement }));

/** Removes the allowed names from a line, and splits its identifiers into words. */
function words(line) {
  return allowed
    .reduce((rest, name) => rest.replaceAll(name, "."), line)
    .replace(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|[_-]/g, " ");
}

function problems(line) {
  const text = words(line);
  const found = rules
    .filter(({ pattern }) => pattern.test(text))
    .map(({ pattern, replacement }) => `replace "${text.match(pattern)[0]}" with: ${replacement}`);
  return /\bvoid (what|who)[A-Z_]/.test(line) ? [...found, "begin the test's name with its subject"] : found;
}

for (const file of lines(0).filter(Boolean)) {
  lines(file).forEach((line, index) => {
    for (const problem of problems(line)) {
      console.error(`${file}:${index + 1}: ${problem}`);
      process.exitCode = 1;
    }
  });
}
