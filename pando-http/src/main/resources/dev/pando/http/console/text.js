// Prepares untrusted text for display, so that it reads as it is stored and cannot be mistaken for the page's own.

// Control characters, invisible characters and those that change the text direction.
// eslint-disable-next-line no-control-regex
const UNSEEN = /[\u0000-\u001f\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g;

// Joiners and direction marks are part of the spelling of emoji, and of scripts such as Arabic and Devanagari.
const SHAPER = /[\u200c-\u200f]/;
const SHAPED = String.raw`[\p{Extended_Pictographic}\p{Emoji_Modifier}[[\p{L}\p{M}]--[\p{scx=Latin}\p{scx=Greek}\p{scx=Cyrillic}\p{scx=Han}]]]`;
const BESIDE_SHAPED = new RegExp(`(?<=${SHAPED})|.${SHAPED}`, "vy");

const GRAPHEMES = new Intl.Segmenter();
const MAX_GRAPHEME_LENGTH = 32;

/** Replaces the characters that are invisible or that change the text direction by visible ones. */
export function printable(text) {
  return text.replace(UNSEEN, (char, index) => (isSpelling(text, index) ? char : visible(char)));
}

/** Like `printable`, but keeps the line breaks and the tabs. */
export function printableLines(text) {
  return text.replace(/\r\n/g, "\n").replace(/[^\n\t]+/g, (part) => printable(part));
}

/** Returns up to `length` code units from the start of the text, without splitting a character or a joined emoji. */
export function startOf(text, length) {
  if (text.length <= length) {
    return text;
  }
  const split = GRAPHEMES.segment(text.slice(0, length + MAX_GRAPHEME_LENGTH)).containing(length);
  return text.slice(0, split.index || length);
}

function isSpelling(text, index) {
  BESIDE_SHAPED.lastIndex = index;
  return SHAPER.test(text[index]) && BESIDE_SHAPED.test(text);
}

function visible(char) {
  const code = char.codePointAt(0);
  return code < 0x20 ? String.fromCodePoint(0x2400 + code) : `\\u${code.toString(16).padStart(4, "0")}`;
}
