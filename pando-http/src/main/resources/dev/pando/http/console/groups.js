// The list of a host's groups, a page at a time: first those in trouble, then the others, each in the server's order.

import { groupsAfter } from "./api.js";
import { el, keep, say, set } from "./dom.js";
import { UNKNOWN, count } from "./format.js";
import { Pages, Trail } from "./pages.js";
import * as place from "./place.js";
import { printable } from "./text.js";

const PAGE = 25;

/** A page starts in the list of groups that are or are not in trouble, after a name. */
const START = { trouble: true, after: "" };

export class GroupList {
  #pages;

  constructor(section) {
    const show = (page) => keep(section.querySelector("tbody"), page?.rows ?? [], (group) => group.name, createRow, updateRow);
    this.#pages = new Pages(section, { name: "groups-page", noun: "groups", load, show });
    place.bindFilter(section.querySelector("input"), "groups", "groups-page");
    place.watch(() => this.#follow());
  }

  /** Fetches the current page again. */
  async refresh() {
    this.#follow();
    await this.#pages.poll();
  }

  #follow() {
    this.#pages.follow((place.get("groups") ?? "").trim());
  }
}

async function load(contains, position) {
  const trail = new Trail(position);
  const found = await fetchPage(contains, trail.start ?? START);
  const rows = found.slice(0, PAGE);
  const next = found.length > PAGE ? { trouble: rows.at(-1).trouble !== "", after: rows.at(-1).name } : null;
  const number = trail.number > 1 || next !== null ? `Page ${count(trail.number)}` : "";
  return { rows, ...trail.neighbours(next), note: rows.length > 0 ? number : whyEmpty(contains, trail) };
}

function whyEmpty(contains, trail) {
  if (trail.number > 1) {
    return "There are no more groups.";
  }
  return contains === "" ? "No groups." : `No group on this host has “${contains}” in its name.`;
}

/** Returns more groups than fit on the page if there is a next one. */
async function fetchPage(contains, { trouble, after }) {
  const first = await groupsAfter({ contains, trouble, after, limit: PAGE + 1 });
  if (!trouble || first.length > PAGE) {
    return first;
  }
  const others = await groupsAfter({ contains, trouble: false, limit: PAGE + 1 });
  // A group that recovered between the requests is in both responses.
  return first.concat(others.filter((other) => !first.some((group) => group.name === other.name)));
}

function createRow({ name }) {
  const number = () => el("td", { class: "number" });
  return el("tr", {}, el("th", { scope: "row" }, el("a", { href: `groups/${encodeURIComponent(name)}/` }, name)), el("td"), el("td"), number(), number(), number());
}

function updateRow(row, group) {
  const [, state, leader, replicas, term, committed] = row.children;
  say(state, group.trouble === "" ? "Healthy" : `${group.state === "failed" ? "Failed: " : ""}${printable(group.trouble)}`);
  set(state, "class", group.trouble === "" ? null : "trouble");
  say(leader, group.replicas.find((replica) => replica.role === "leader")?.host ?? UNKNOWN);
  say(replicas, group.state === "running" ? count(group.replicas.length) : UNKNOWN);
  say(term, count(group.term));
  say(committed, count(group.commitIndex));
}
