// The table of state machines.

import { el, keep, say, set } from "./dom.js";
import { printable } from "./text.js";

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
