// Shows a page of a service's data as a table. The fields of a table's records become its columns.

import { el, set } from "./dom.js";
import { printable } from "./payload.js";

const SHOWN_CHARACTERS = 1_000;
const MAX_FIELDS = 50;

/** Replaces a table's content. */
export function showRows(table, { columns, rows }) {
  set(table, "hidden", columns.length === 0);
  table.tHead.replaceChildren(el("tr", {}, ...columns.map((column) => el("th", { scope: "col" }, printable(column)))));
  const cellsOf = (row) => row.map((value, i) => el("td", { "data-label": printable(columns[i]) }, el("bdi", {}, textOf(value))));
  table.tBodies[0].replaceChildren(...rows.map((row) => el("tr", {}, ...cellsOf(row))));
}

/** Converts a page of keys and values to one with a column for each field. A value that is no record keeps its own column. */
export function withFields(page) {
  const values = page.rows.map(([, value]) => value);
  const fields = [...new Set(values.filter(isRecord).flatMap(Object.keys))];
  if (fields.length === 0 || fields.length > MAX_FIELDS) {
    return page;
  }
  const hasOthers = !values.every(isRecord);
  const fieldOf = (value, name) => (isRecord(value) && Object.hasOwn(value, name) ? value[name] : undefined);
  const cellsOf = ([key, value]) => [key, ...fields.map((name) => fieldOf(value, name)), ...(hasOthers ? [isRecord(value) ? undefined : value] : [])];
  return { ...page, columns: ["key", ...fields, ...(hasOthers ? ["value"] : [])], rows: page.rows.map(cellsOf) };
}

function isRecord(value) {
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value) && !JSON.isRawJSON?.(value);
  return isObject && Object.keys(value).join() !== "truncated,length";
}

function textOf(value) {
  const text = typeof value === "string" ? value : (JSON.stringify(value) ?? "");
  return printable(text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text);
}
