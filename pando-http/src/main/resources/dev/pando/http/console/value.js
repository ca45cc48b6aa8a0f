// Formats a map's value, which is untrusted bytes, as text, indented JSON or a hex dump.

import { hex, printable } from "./payload.js";

const PREVIEW = 200; // characters
const SHOWN = 65_536; // characters of text, or bytes of a hex dump
const ROW_BYTES = 16;
const MAX_INDENT = 20;

// Control characters other than tabs and line breaks. Valid UTF-8 that has them is probably not text.
// eslint-disable-next-line no-control-regex
const CONTROL = /[\u0000-\u0008\u000b\u000c\u000e-\u001f]/;
const JSON_TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;

export class Value {
  #text;
  #bytes;

  /** @param entry an entry of `GET /keys` */
  constructor({ value, valueBase64, version, expiresAtMs }) {
    this.#text = value;
    this.#bytes = value === undefined ? Uint8Array.from(atob(valueBase64), (char) => char.charCodeAt(0)) : new TextEncoder().encode(value);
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
    return printable(this.#text.slice(0, PREVIEW).replace(/\s*[\t\r\n]\s*/g, " "));
  }

  /** @returns {{text: string, whole: boolean}} `whole` is false if the value is too long to show in full */
  as(form) {
    if (form === "Hex") {
      return { text: dump(this.#bytes.subarray(0, SHOWN)), whole: this.size <= SHOWN };
    }
    const text = form === "JSON" ? indented(this.#text) : this.#text.slice(0, SHOWN);
    return { text: text.replaceAll("\r\n", "\n").replace(/[^\n\t]+/g, printable), whole: this.#text.length <= SHOWN };
  }
}

function formsOf(text) {
  if (text === undefined) {
    return ["Hex"];
  }
  if (CONTROL.test(text)) {
    return ["Hex", "Text"];
  }
  return text.length <= SHOWN && isJson(text) ? ["JSON", "Text", "Hex"] : ["Text", "Hex"];
}

function isJson(text) {
  try {
    return /^\s*[{[]/.test(text) && JSON.parse(text) !== null;
  } catch {
    return false;
  }
}

/** Indents valid JSON token by token. Parsing and printing it would round large numbers and reorder fields. */
function indented(json) {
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
  return json.match(JSON_TOKEN).map(layOut).join("");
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
