// The syntax of a search for rows: a key or its start. A key of several parts is typed as the rows show it, in brackets.

import { parseExactly } from "./api.js";

const MAX_EXAMPLE_LENGTH = 60;

/** Splits what the user has typed into a key's parts. */
export function partsOf(typed) {
  if (typed === "") {
    return [];
  }
  try {
    const parts = parseExactly(typed);
    return Array.isArray(parts) ? parts.map(textOf) : [typed];
  } catch {
    return [typed];
  }
}

/**
 * Returns the search box's hint for a page of rows. Its example is the first row's key, so it fits the table.
 *
 * @param {{columns: string[], rows: unknown[][], keyColumns?: string[]}} page only a SQLite table has `keyColumns`
 */
export function hintFor({ columns, rows: [row], keyColumns }) {
  const parts = keyColumns?.map((name) => row?.[columns.indexOf(name)]) ?? [row?.[0]].flat();
  const hint = `Search by ${keyColumns?.join(", ") || "key"}`;
  if (parts.length === 0 || !parts.every(isTypable)) {
    return hint;
  }
  const plain = textOf(parts[0]);
  const needsBrackets = parts.length > 1 || !/^[^[\s].*$/.test(plain);
  const example = needsBrackets ? JSON.stringify(parts) : plain;
  return example.length > MAX_EXAMPLE_LENGTH ? hint : `${hint}, such as ${example}`;
}

function isTypable(part) {
  return typeof part === "string" || /^(-?\d{1,18}|true|false)$/.test(JSON.stringify(part));
}

function textOf(part) {
  return typeof part === "string" ? part : JSON.stringify(part);
}
