// Shows a page of a service's data as a table. The fields of a table's records become its columns.

import { binaryContent, fillCell, jsonContent, missingContent, textContent } from "./cell.js";
import { el, restoreFocus, set } from "./dom.js";
import { printable } from "./text.js";

const MAX_FIELDS = 50;

/**
 * @typedef {{columns: string[], rows: import("./cell.js").Content[][]}} Grid
 */

/** @param {Grid | null} grid null empties the table */
export function showRows(table, grid) {
  const { columns = [], rows = [] } = grid ?? {};
  const isNumeric = (i) => rows.some((row) => row[i].kind === "number") && rows.every((row) => ["number", "missing"].includes(row[i].kind));
  const headings = columns.map((column, i) => el("th", { scope: "col", class: isNumeric(i) && "number" }, printable(column)));
  const focused = document.activeElement;
  set(table.closest(".scrolling"), "hidden", columns.length === 0);
  table.tHead.replaceChildren(el("tr", {}, ...headings));
  table.tBodies[0].replaceChildren(...rows.map((row) => el("tr", {}, ...row.map((content, i) => createCell(headings[i], content)))));
  restoreFocus(focused, table);
}

function createCell(heading, content) {
  const cell = el("td", { class: heading.className || null, "data-label": heading.textContent });
  fillCell(cell, content);
  return cell;
}

/** @returns {Grid} */
export function sqlGrid({ columns, rows }) {
  return { columns, rows: rows.map((row) => row.map((value) => (value?.base64 === undefined ? contentOf(value) : blobContent(value)))) };
}

/**
 * Converts a page of keys and values to a grid with a column for each field. A value that is no record keeps its own column.
 *
 * @returns {Grid}
 */
export function recordGrid({ columns, rows }) {
  const values = rows.map(([, value]) => value);
  const fields = [...new Set(values.filter(isRecord).flatMap(Object.keys))];
  if (fields.length === 0 || fields.length > MAX_FIELDS) {
    return { columns, rows: rows.map((row) => row.map(contentOf)) };
  }
  const hasOthers = !values.every(isRecord);
  const absent = missingContent("absent");
  const fieldOf = (value, name) => (isRecord(value) && Object.hasOwn(value, name) ? jsonContent(value[name]) : absent);
  const otherOf = (value) => (isRecord(value) ? absent : contentOf(value));
  const cellsOf = ([key, value]) => [jsonContent(key), ...fields.map((name) => fieldOf(value, name)), ...(hasOthers ? [otherOf(value)] : [])];
  return { columns: ["key", ...fields, ...(hasOthers ? ["value"] : [])], rows: rows.map(cellsOf) };
}

function isObject(value) {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !JSON.isRawJSON?.(value);
}

function isTruncated(value) {
  return isObject(value) && Object.keys(value).join() === "truncated,length" && typeof value.truncated === "string";
}

function isRecord(value) {
  return isObject(value) && !isTruncated(value);
}

function contentOf(value) {
  return isTruncated(value) ? { ...textContent(value.truncated), storedLength: lengthOf(value) } : jsonContent(value);
}

function blobContent(blob) {
  const isWhole = atob(blob.base64).length === lengthOf(blob);
  return { ...binaryContent(blob.base64), storedLength: isWhole ? undefined : lengthOf(blob) };
}

function lengthOf({ length }) {
  return Number(JSON.stringify(length));
}
