// Formats and searches the payloads of log entries, which are untrusted bytes.

import { printable, startOf } from "./text.js";

const KINDS = { config: "the membership changed", noop: "a leader began its term or recorded the time, or a client renewed its session", session: "a session was opened" };

/** Formats the start of an entry as text or hex, up to about `limit` characters. */
export function shown(entry, form, limit) {
  if (entry.note !== undefined) {
    return printable(startOf(entry.note, limit));
  }
  if (entry.kind !== "data") {
    return KINDS[entry.kind] ?? entry.kind;
  }
  return form === "hex" ? hex(bytesOf(entry, Math.ceil(limit / 3))) : printable(startOf(textOf(entry), limit));
}

export function size(entry) {
  return entry.payload === undefined ? Math.floor(((entry.payloadBase64 ?? "").length * 3) / 4) : entry.payload.length;
}

/** An encoded command has text among other bytes. Those that are not UTF-8 become replacement characters. */
function textOf(entry) {
  return entry.payload ?? new TextDecoder().decode(bytesOf(entry, Infinity));
}

function bytesOf(entry, limit) {
  if (entry.payload !== undefined) {
    return new TextEncoder().encode(entry.payload.slice(0, limit)).subarray(0, limit);
  }
  return fromBase64((entry.payloadBase64 ?? "").slice(0, Math.ceil(limit / 3) * 4)).subarray(0, limit);
}

export function fromBase64(text) {
  return Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
}

export function hex(bytes) {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");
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
  return (entry) => textOf(entry).toLowerCase().includes(folded);
}
