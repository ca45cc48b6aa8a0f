// Formats payloads, which are untrusted bytes, as hex or as text that cannot be mistaken for the page's own.

// Control characters, invisible characters and those that change the text direction.
// eslint-disable-next-line no-control-regex
const UNSEEN = /[\u0000-\u001f\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g;

const KINDS = { config: "the membership changed", noop: "a leader began its term or recorded the time, or a client renewed its session", session: "a session was opened" };

/** Formats the start of an entry as text or hex, up to about `limit` characters. */
export function shown(entry, form, limit) {
  if (entry.note !== undefined) {
    return printable(entry.note.slice(0, limit));
  }
  if (entry.kind !== "data") {
    return KINDS[entry.kind] ?? entry.kind;
  }
  if (form === "hex" || entry.payload === undefined) {
    return hex(bytesOf(entry, Math.ceil(limit / 3)));
  }
  return printable(entry.payload.slice(0, limit));
}

/** Replaces the characters that are invisible or that change the text direction by visible ones. */
export function printable(text) {
  return text.replace(UNSEEN, visible);
}

/** Like `printable`, but keeps the line breaks and the tabs. */
export function printableLines(text) {
  return text.replace(/\r\n/g, "\n").replace(/[^\n\t]+/g, (part) => printable(part));
}

export function size(entry) {
  return entry.payload === undefined ? Math.floor(((entry.payloadBase64 ?? "").length * 3) / 4) : entry.payload.length;
}

function bytesOf(entry, limit) {
  if (entry.payload !== undefined) {
    return new TextEncoder().encode(entry.payload.slice(0, limit)).subarray(0, limit);
  }
  const begin = (entry.payloadBase64 ?? "").slice(0, Math.ceil(limit / 3) * 4);
  return Uint8Array.from(atob(begin), (char) => char.charCodeAt(0)).subarray(0, limit);
}

export function hex(bytes) {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");
}

function visible(char) {
  const code = char.codePointAt(0);
  return code < 0x20 ? String.fromCodePoint(0x2400 + code) : `\\u${code.toString(16).padStart(4, "0")}`;
}

/**
 * Returns the predicate for a search query: case-insensitive text, or bytes written as `0x68 69`.
 *
 * @returns {(entry: object) => boolean}
 */
export function matcher(wanted) {
  if (/^0x(\s*[\da-f]{2})+$/i.test(wanted)) {
    const digits = wanted.slice(2).replace(/\s/g, "").toLowerCase();
    const spaced = (digits.match(/.{1,2}/g) ?? []).join(" ");
    return (entry) => entry.kind === "data" && hex(bytesOf(entry, Infinity)).includes(spaced);
  }
  const folded = wanted.toLowerCase();
  return (entry) => entry.payload !== undefined && entry.payload.toLowerCase().includes(folded);
}
