// The table of state machines, and what they require of a new member.

import { el, keep, say, set } from "./dom.js";
import { printable } from "./payload.js";

const MAP = "pando/map";

/** Shows the state machines of one member, or hides the section if the log is raw. */
export function showMachines(section, machines) {
  const details = machines?.details ?? [];
  set(section, "hidden", details.length === 0);
  keep(
    section.querySelector("tbody"),
    details,
    (machine) => machine.name,
    () => el("tr", {}, el("th", { scope: "row" }), el("td"), el("td"), el("td", {}, el("code"))),
    (row, machine) => {
      const [name, kind, state, skip] = row.children;
      say(name, printable(machine.name));
      say(kind, printable(machine.kind) || "–");
      say(state, machine.haltedIndex ? `halted at entry ${machine.haltedIndex}: ${printable(machine.trouble)}` : machine.state);
      say(skip.firstElementChild, machine.skipCommand ?? "");
    },
  );
}

/**
 * Returns what `pando join` needs in order to serve the cluster.
 *
 * @returns {{flag: string, others: string[]}} the `--map` flag with a leading space, or an empty string; and the names
 *     of the required state machines that the CLI cannot run
 */
export function joinNeeds(machines) {
  const details = machines?.details ?? [];
  const required = details.filter((machine) => machine.state === "running" || machine.state === "halted");
  // Even if all its state machines are retired, a cluster admits no member that has none.
  const map = (required.length ? required : details).find((machine) => machine.kind === MAP);
  return {
    flag: map === undefined ? "" : ` --map${/^[-@]/.test(map.name) ? "=" : " "}${shellWord(map.name)}`,
    others: required.filter((machine) => machine !== map).map((machine) => printable(machine.name)),
  };
}

/** Quotes text as one shell word. Unprintable characters become byte escapes, so that pasting them is safe. */
function shellWord(text) {
  if (/^[\w./:-]+$/.test(text)) {
    return text;
  }
  if (printable(text) === text) {
    return `'${text.replaceAll("'", "'\\''")}'`;
  }
  return `$'${Array.from(new TextEncoder().encode(text), (byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join("")}'`;
}
