// The drop-down list that selects one of several maps, lock tables, services or requests.

import { group } from "./api.js";
import { el, keep, say, set, setValue } from "./dom.js";
import { printable } from "./text.js";

export const mapsOf = (status) => status.maps ?? [status.map].filter(Boolean);
export const lockTablesOf = (status) => status.lockTables ?? [status.locks].filter(Boolean);

/**
 * Offers the names, and returns the selected one, or null if there is none. A shard starts with its own map.
 *
 * @param {string | null} wanted the name in the place
 */
export function pick(select, names, wanted) {
  const preferred = [wanted, group?.replace(/-\d+-of-\d+$/, ""), names[0]];
  const selected = preferred.find((name) => names.includes(name)) ?? null;
  keep(select, names, (name) => name, (name) => el("option", { value: name }), (option, name) => say(option, printable(name)));
  setValue(select, selected ?? "");
  set(select, "hidden", names.length < 2);
  return selected;
}
