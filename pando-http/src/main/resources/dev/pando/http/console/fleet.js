// The fleet on a host's overview: its hosts, its operations, its troubles, and the groups of any host that cannot serve.

import { el, keep, say, set } from "./dom.js";
import { UNKNOWN, count, counted, span } from "./format.js";
import { printable } from "./text.js";

const MAX_ROWS = 10;
const MAX_ROWS_PER_KIND = 3;
const ENDED_OPERATIONS = 3;
const STALE_MS = 10_000;
const STATES = { running: "Running", done: "Done", failed: "Failed", cancelled: "Cancelled" };

const $ = (id) => document.getElementById(id);
const heading = (...children) => el("th", { scope: "row" }, ...children);
const number = (...children) => el("td", { class: "number" }, ...children);

/** Lists each host once. What this host's own groups know of it fills the gaps in the fleet's data. */
export function hostsOf(status, fleet) {
  const hosts = new Map(fleet.hosts.map((host) => [host.address, host]));
  for (const { address, connected, replicas, leaders, unreachable } of status.hosts) {
    const known = hosts.get(address) ?? { address, condition: "unknown" };
    const condition = unreachable > 0 && !connected ? "unreachable" : known.condition;
    hosts.set(address, { ...known, condition, unreachable, replicas: known.replicas ?? replicas, leaders: known.leaders ?? leaders });
  }
  return [...hosts.values()].sort((a, b) => a.address.localeCompare(b.address, "en", { numeric: true }));
}

export function showFleet(status, fleet) {
  say($("controller"), fleet.controller ?? (fleet.standalone ? "None (standalone)" : "None"));
  say($("all-groups"), count(fleet.listing?.groups ?? null));
  showTroubles(fleet.listing ?? { troubles: [], troubleCounts: {} });
  showUnavailable(fleet.listing ?? { unavailable: 0, unavailableGroups: [] });
  showOperations(fleet);
  showHosts(status, fleet);
}

function showTroubles({ troubles, troubleCounts }) {
  const rows = Object.keys(troubleCounts).flatMap((kind) => merged(troubles.filter((each) => each.kind === kind)).slice(0, MAX_ROWS_PER_KIND));
  const shown = rows.flatMap((row) => row.groups).length;
  const total = Object.values(troubleCounts).reduce((sum, each) => sum + each, 0);
  const note = shown < total ? `${count(shown)} of ${count(total)}. Run pando groups list --trouble for all.` : "";
  const create = () => el("tr", {}, el("td", {}, el("strong"), el("span"), el("p", { class: "quiet" })), el("td", {}, el("ul")));
  showTable($("troubles"), note, rows, create, ([what, remedies], row) => {
    const [kind, groups, description] = what.children;
    say(kind, row.kind);
    set(kind, "class", row.notice ? null : "trouble");
    say(groups, ` ${row.groups.join(", ")}`);
    say(description, printable(row.description));
    showRemedies(remedies.firstChild, row.remedies);
  });
}

/** Merges the troubles that differ only in their group. */
function merged(troubles) {
  const rows = new Map();
  for (const trouble of troubles) {
    const key = JSON.stringify([trouble.description, trouble.remedies]);
    const earlier = rows.get(key)?.groups ?? [];
    rows.set(key, { ...trouble, groups: [...earlier, trouble.group] });
  }
  return [...rows.values()];
}

function showRemedies(list, remedies) {
  const create = () => el("li", {}, el("span", { class: "quiet" }), el("code"));
  keep(list, [...remedies.keys()], String, create, (item, i) => {
    say(item.firstChild, remedies[i].when && `${printable(remedies[i].when)}:`);
    say(item.lastChild, printable(remedies[i].command));
  });
}

function showUnavailable({ unavailable, unavailableGroups }) {
  const note = unavailable > MAX_ROWS ? `The first ${MAX_ROWS} of ${count(unavailable)}. Run pando groups list for all.` : "";
  const create = () => el("tr", {}, heading(), el("td", { class: "trouble" }));
  showTable($("unavailable"), note, unavailableGroups.slice(0, MAX_ROWS), create, ([name, cause], group) => {
    say(name, group.name);
    say(cause, printable(group.trouble));
  });
}

/** Shows the running operations, oldest first, and then the latest ones that have ended. */
function showOperations({ operations, controller }) {
  const running = operations.filter((operation) => operation.state === "running");
  const ended = operations.filter((operation) => operation.state !== "running");
  const shown = [...running.slice(0, MAX_ROWS), ...ended.slice(-ENDED_OPERATIONS).reverse()];
  const note = running.length === 0 ? "" : `${count(running.length)} ${controller === null ? "waiting for a controller" : "running"}`;
  const create = () => el("tr", {}, heading(), el("td"), number(el("span"), el("progress", { "aria-hidden": "true" })));
  showTable($("operations"), note, shown, create, ([name, state, progress], operation) => {
    const total = operation.completed + operation.remaining;
    say(name, `#${operation.id} ${operation.kind} ${printable(operation.subject)}`);
    say(state, STATES[operation.state] + (operation.message && `: ${printable(operation.message)}`));
    set(state, "class", operation.state === "failed" ? "trouble" : null);
    say(progress.firstChild, total === 0 ? UNKNOWN : `${count(operation.completed)} of ${count(total)}`);
    set(progress.lastChild, "value", total === 0 ? 0 : operation.completed / total);
    set(progress.lastChild, "hidden", operation.state !== "running");
  });
}

function showHosts(status, fleet) {
  const create = () => el("tr", {}, heading(el("span"), el("span", { class: "quiet" }), el("span")), el("td"), el("td"), number(), number());
  showTable($("hosts"), coverage(fleet), hostsOf(status, fleet), create, ([name, zone, role, replicas, leaders], host) => {
    const [address, notes, condition] = name.children;
    const trouble = troubleOf(host);
    say(address, host.address);
    say(notes, [host.address === status.address && " serves this page", host.drained && " drained"].filter(Boolean).join(","));
    say(condition, trouble && ` ${trouble}`);
    set(condition, "class", trouble ? "trouble" : null);
    say(zone, host.zone || UNKNOWN);
    say(role, host.address === fleet.controller ? "Controller" : host.voter ? "Voter" : UNKNOWN);
    say(replicas, count(host.replicas ?? 0));
    say(leaders, count(host.leaders ?? 0));
  });
}

function coverage({ listing, listingProblem }) {
  if (listing === null) {
    return `Counts cover only this host's groups. ${printable(listingProblem)}`;
  }
  return listing.ageMs > STALE_MS ? `The hosts were listed ${span(listing.ageMs)} ago.` : "";
}

function troubleOf({ condition, unreachable }) {
  if (condition !== "ok" && condition !== "unknown") {
    return condition;
  }
  return unreachable ? `${counted(unreachable, "replica is", "replicas are")} unreachable` : "";
}

/** Fills a section, and hides it if it has no rows. Rows are keyed by position, because two clusters may share a name. */
function showTable(section, note, items, create, update) {
  set(section, "hidden", items.length === 0);
  say(section.querySelector(".heading p"), note);
  keep(section.querySelector("tbody"), [...items.keys()], String, create, (row, i) => update(row.children, items[i]));
}
