// Shows a stored value in a table's cell. A long value shows its start, and opens in a dialog.

import { showContent } from "./dialogs.js";
import { el, set } from "./dom.js";
import { count, counted } from "./format.js";
import { fromBase64, hex } from "./payload.js";
import { printable, startOf } from "./text.js";
import { Value } from "./value.js";
import { valueView } from "./viewer.js";

const SHOWN_CHARACTERS = 100;
const SHOWN_BYTES = 16;

/**
 * What a cell holds. The style sheet gives each kind its own look, so that NULL differs from the text "NULL".
 *
 * @typedef {object} Content
 * @property {"text" | "number" | "json" | "binary" | "missing"} kind
 * @property {string} text for binary content, its bytes in Base64
 * @property {number} [storedLength] only if the server has truncated the value
 */

/** @returns {Content} */
export const textContent = (text) => ({ kind: "text", text });

/** @returns {Content} */
export const binaryContent = (base64) => ({ kind: "binary", text: base64 });

/** @returns {Content} */
export const missingContent = (label) => ({ kind: "missing", text: label });

/**
 * @param value JSON data whose numbers may be raw JSON
 * @returns {Content}
 */
export function jsonContent(value) {
  if (typeof value === "string") {
    return textContent(value);
  }
  if (value === null) {
    return missingContent("NULL");
  }
  const text = JSON.stringify(value);
  return { kind: /^-?\d/.test(text) ? "number" : "json", text };
}

/** @param {Content} content */
export function fillCell(cell, content) {
  if (cell.content?.kind === content.kind && cell.content.text === content.text) {
    return; // keeps the selection and the focus
  }
  cell.content = content;
  const { start, length } = content.kind === "binary" ? startOfBytes(content) : startOfText(content);
  const isPadded = length === null && /^\s|\s$/.test(start);
  const shown = el("bdi", { class: "stored", "data-padded": isPadded }, printable(start), length === null ? null : "…");
  const open = () => openValue(cell.dataset.label, content);
  set(cell, "data-kind", content.kind);
  cell.replaceChildren(shown);
  if (length !== null) {
    cell.append(el("button", { type: "button", class: "open", click: open }, `Open ${length}`));
  }
}

/** @returns {{start: string, length: string | null}} the length is null if the start is the whole value */
function startOfText({ kind, text, storedLength }) {
  const isWhole = kind === "number" || (text.length <= SHOWN_CHARACTERS && storedLength === undefined);
  return isWhole ? { start: text, length: null } : { start: startOf(text, SHOWN_CHARACTERS), length: `${count(storedLength ?? text.length)} characters` };
}

function startOfBytes({ text, storedLength }) {
  const bytes = fromBase64(text);
  const length = bytes.length > SHOWN_BYTES ? counted(storedLength ?? bytes.length, "byte", "bytes") : null;
  return { start: hex(bytes.subarray(0, SHOWN_BYTES)), length };
}

function openValue(title, { kind, text, storedLength }) {
  const view = valueView();
  const warning = storedLength === undefined ? "" : "This is only the start of the value, because the member sends at most 4 MiB of a row.";
  view.show(new Value(kind === "binary" ? { valueBase64: text } : { value: text }));
  view.showAll();
  showContent(title, el("p", { class: "trouble" }, warning), view.element);
}
