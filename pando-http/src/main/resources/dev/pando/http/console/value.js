// Formats a stored value, which is untrusted bytes, as text, indented JSON or a hex dump.

import { fromBase64, hex } from "./payload.js";
import { printable, printableLines, startOf } from "./text.js";

const PREVIEW = 200; // characters
const ROW_BYTES = 16;
const MAX_INDENT = 20;

// Control characters other than tabs and line breaks. Valid UTF-8 that has them is probably not text.
// eslint-disable-next-line no-control-regex
const CONTROL = /[\u0000-\u0008\u000b\u000c\u000e-\u001f]/;
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;
const STRING_OR_SPACE = /"[^"\\]*(?:\\.[^"\\]*)*"|\s+/g;

export class Value {
  #text;
  #bytes;

  /** @param entry an entry of `GET /keys` */
  constructor({ value, valueBase64, version, expiresAtMs }) {
    this.#text = value;
    this.#bytes = value === undefined ? fromBase64(valueBase64) : new TextEncoder().encode(value);
    this.version = version;
    this.expires = expiresAtMs !== undefined;
    this.size = this.#bytes.length;
    /** The forms in which the value can be shown, best first. */
    this.forms = formsOf(value);
  }

  /** Returns the start of the value on one line. */
  preview() {
    if (this.forms[0] === "Hex") {
      return hex(this.#bytes.subarray(0, PREVIEW / 4));
    }
    return printable(startOf(this.#text, PREVIEW).replace(/\s*[\t\r\n]\s*/g, " "));
  }

  /**
   * @param limit the most characters of text, or bytes of a hex dump
   * @returns {{text: string, whole: boolean}} `whole` is false if the value exceeds the limit
   */
  as(form, limit) {
    if (form === "Hex") {
      return { text: dump(this.#bytes.subarray(0, limit)), whole: this.size <= limit };
    }
    const text = form === "JSON" ? indented(this.#text) : this.#text;
    return { text: printableLines(startOf(text, limit)), whole: text.length <= limit };
  }
}

function formsOf(text) {
  if (text === undefined) {
    return ["Hex"];
  }
  if (CONTROL.test(text)) {
    return ["Hex", "Text"];
  }
  return isJson(text) ? ["JSON", "Text", "Hex"] : ["Text", "Hex"];
}

function isJson(text) {
  try {
    return /^\s*[{[]/.test(text) && JSON.parse(text) !== null;
  } catch {
    return false;
  }
}

/** Removes the optional white space from a JSON object or array. Other text stays as it is. */
export function compacted(text) {
  return isJson(text) ? text.replace(STRING_OR_SPACE, (found) => (found.startsWith('"') ? found : "")) : text;
}

/** Indents valid JSON token by token. Parsing and printing it would round large numbers and reorder fields. */
export function indented(json) {
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.min(depth, MAX_INDENT))}`;
  const layOut = (token) => {
    switch (token) {
      case "{":
      case "[":
        depth++;
        return token + newLine();
      case "}":
      case "]":
        depth--;
        return newLine() + token;
      case ",":
        return token + newLine();
      case ":":
        return ": ";
      default:
        return token;
    }
  };
  return (json.match(JSON_TOKEN) ?? []).map(layOut).join("");
}

function dump(bytes) {
  const lines = [];
  for (let offset = 0; offset < bytes.length; offset += ROW_BYTES) {
    const row = bytes.subarray(offset, offset + ROW_BYTES);
    const ascii = Array.from(row, (byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : ".")).join("");
    lines.push(`${offset.toString(16).padStart(4, "0")}  ${hex(row).padEnd(ROW_BYTES * 3)} ${ascii}`);
  }
  return lines.join("\n");
}
