// The list of a host's groups, a page at a time: first those in trouble, then the others, each in the server's order.

import { groupsAfter } from "./api.js";
import { inWords } from "./dialogs.js";
import { el, keep, say, set } from "./dom.js";
import { UNKNOWN, count } from "./format.js";
import { printable } from "./payload.js";

const PAGE = 25;

/** A page starts in the list of groups that are or are not in trouble, after a name. */
const START = { trouble: true, after: "" };

export class GroupList {
  #filter;
  #rows;
  #note;
  #pager;
  #starts = [START]; // the start of each page up to the one shown
  #next = null; // the start of the next page, or null
  #requests = 0;

  constructor(section) {
    this.#filter = section.querySelector("input");
    this.#rows = section.querySelector("tbody");
    this.#note = section.querySelector("[role=status]");
    this.#pager = section.querySelector(".pager");
    const [previous, next] = this.#pager.children;
    this.#filter.addEventListener("input", () => this.#open([START]));
    previous.addEventListener("click", () => this.#starts.length > 1 && this.#open(this.#starts.slice(0, -1)));
    next.addEventListener("click", () => this.#next !== null && this.#open([...this.#starts, this.#next]));
  }

  #open(starts) {
    this.#starts = starts;
    this.#next = null;
    this.refresh().catch((problem) => say(this.#note, inWords(problem)));
  }

  /** Fetches the current page again. A response is ignored if a later request has been sent. */
  async refresh() {
    const request = ++this.#requests;
    const contains = this.#filter.value.trim();
    const found = await fetchPage(contains, this.#starts.at(-1));
    if (request !== this.#requests) {
      return;
    }
    if (found.length === 0 && this.#starts.length > 1) {
      this.#open(this.#starts.slice(0, -1)); // this page's groups are gone
      return;
    }
    const shown = found.slice(0, PAGE);
    this.#next = found.length > PAGE ? { trouble: shown.at(-1).trouble !== "", after: shown.at(-1).name } : null;
    keep(this.#rows, shown, (group) => group.name, createRow, updateRow);
    const empty = contains === "" ? "No groups." : `No group on this host has “${printable(contains)}” in its name.`;
    const paged = this.#starts.length > 1 || this.#next !== null;
    say(this.#note, shown.length === 0 ? empty : paged ? `Page ${count(this.#starts.length)}` : "");
    set(this.#pager, "hidden", !paged);
    set(this.#pager.firstElementChild, "aria-disabled", this.#starts.length > 1 ? null : "true");
    set(this.#pager.lastElementChild, "aria-disabled", this.#next === null ? "true" : null);
  }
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
