// Formats numbers for display.

const WHOLE = new Intl.NumberFormat("en");
const SHORT = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

export const UNKNOWN = "–";

export function count(number) {
  return number === null ? UNKNOWN : WHOLE.format(number);
}

export function brief(number) {
  return number === null ? UNKNOWN : SHORT.format(number);
}

/** Formats a count with its noun: "1 entry", "2,000 entries". */
export function counted(number, one, many) {
  return `${WHOLE.format(number)} ${number === 1 ? one : many}`;
}

export function bytes(number) {
  if (!number) {
    return number === 0 ? "0" : UNKNOWN;
  }
  let unit = 0;
  while (number >= 1024 && unit < UNITS.length - 1) {
    number /= 1024;
    unit++;
  }
  return `${digits(number)} ${UNITS[unit]}`;
}

/** Formats a latency given in microseconds as µs, ms or s. */
export function micros(number) {
  if (!number) {
    return number === 0 ? "0" : UNKNOWN;
  }
  if (number < 1_000) {
    return `${Math.round(number)} µs`;
  }
  return number < 1_000_000 ? `${digits(number / 1_000)} ms` : `${digits(number / 1_000_000)} s`;
}

/** Formats a duration given in milliseconds, in units up to days. */
export function span(ms) {
  if (ms === null) {
    return UNKNOWN;
  }
  const seconds = Math.floor(ms / 1_000);
  if (seconds < 1) {
    return `${Math.round(ms)} ms`;
  }
  if (seconds < 120) {
    return `${seconds} s`;
  }
  const minutes = Math.floor(seconds / 60);
  if (minutes < 120) {
    return `${minutes} min`;
  }
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} days`;
}

function digits(number) {
  return number < 10 ? String(Math.round(number * 10) / 10) : String(Math.round(number));
}
