// A table that shows one page of a listing, and reloads it when the log has grown.

import { inWords } from "./dialogs.js";
import { el, keep, say, set } from "./dom.js";
import { printable } from "./payload.js";

/** Limits automatic reloads to about 1 MB per second. */
const RELOAD_BYTES_PER_MS = 1_000;

export class Listing {
  #source;
  #table;
  #note = el("p", { class: "quiet", role: "status" }, "Loading …");
  #previous = el("button", { type: "button", click: () => this.#turn(this.#previous, this.#cursors.slice(0, -1)) }, "Previous");
  #next = el("button", { type: "button", click: () => this.#turn(this.#next, [...this.#cursors, this.#last]) }, "Next");
  #pager = el("div", { class: "pager", hidden: true }, this.#previous, " ", this.#next);
  #cursors = []; // the last key of each earlier page
  #last;
  #status = null;
  #loadedIndex = null; // the commit index that the page reflects; null if the page must be loaded
  #reloadAt = 0;
  #request = null; // identifies the request in flight; the responses to earlier ones are ignored

  /**
   * @param source has the `noun` for its rows, their `key`, the `columns`, the note for an `empty` page, and `load`, which
   *     fetches the page after a key. A column has a `title` and a row's `text`, and may have `isNumber` and `select`
   */
  constructor(section, source) {
    this.#source = source;
    const titles = source.columns.map(({ title, isNumber }) => el("th", { scope: "col", class: isNumber && "number" }, title));
    this.#table = el("table", { "aria-label": source.noun, hidden: true }, el("thead", {}, el("tr", {}, ...titles)), el("tbody"));
    section.append(this.#table, el("div", { class: "footing" }, this.#note, this.#pager));
  }

  /** Reloads the page if it may have changed. */
  async advance(status) {
    this.#status = status;
    const isStale = status.commitIndex !== this.#loadedIndex && performance.now() >= this.#reloadAt;
    if (this.#request === null && (isStale || !status.canCommit)) {
      await this.#load();
    }
  }

  /** Shows the first page, after what the source lists has changed. */
  restart(status) {
    this.#status = status;
    this.#cursors = [];
    this.#show([], false);
    this.#load();
  }

  #turn(button, cursors) {
    if (!button.hasAttribute("aria-disabled")) {
      this.#cursors = cursors;
      set(this.#next, "aria-disabled", "true");
      this.#load();
    }
  }

  async #load() {
    const { canCommit, commitIndex } = this.#status;
    const { noun, load, empty } = this.#source;
    const request = {};
    this.#request = request;
    const { rows, more, unavailable = [], failure } = canCommit
      ? await load(this.#cursors.at(-1)).catch((problem) => ({ failure: inWords(problem) }))
      : { failure: "The cluster has no leader with a quorum." };
    if (this.#request !== request) {
      return;
    }
    this.#request = null;
    const isComplete = !failure && unavailable.length === 0;
    this.#loadedIndex = isComplete ? commitIndex : null;
    set(this.#note, "class", isComplete ? "quiet" : "trouble");
    if (failure) {
      say(this.#note, `Cannot read the ${noun}. ${printable(failure)}${this.#table.hidden ? "" : " Those shown may be out of date."}`);
      return;
    }
    this.#reloadAt = performance.now() + JSON.stringify(rows).length / RELOAD_BYTES_PER_MS;
    this.#show(rows, more);
    const none = this.#cursors.length > 0 ? `There are no more ${noun}.` : empty;
    say(this.#note, isComplete && rows.length === 0 ? none : unavailable.map(({ name, trouble }) => printable(`${name}: ${trouble}`)).join(" "));
  }

  #show(rows, more) {
    const { key, columns } = this.#source;
    this.#last = rows.at(-1)?.[key];
    set(this.#table, "hidden", rows.length === 0);
    keep(
      this.#table.tBodies[0],
      rows,
      (row) => row[key],
      (row) => el("tr", {}, ...columns.map((column, i) => createCell(column, i === 0, row[key]))),
      (tr, row) => columns.forEach((column, i) => say(tr.cells[i].firstElementChild, printable(column.text(row)))),
    );
    set(this.#pager, "hidden", this.#cursors.length === 0 && !more);
    set(this.#previous, "aria-disabled", this.#cursors.length === 0 && "true");
    set(this.#next, "aria-disabled", !more && "true");
  }
}

function createCell({ title, isNumber, select }, isHeading, key) {
  const content = select ? el("button", { type: "button", title: `Show the ${title.toLowerCase()}`, click: () => select(key) }) : el("bdi");
  return el(isHeading ? "th" : "td", { scope: isHeading && "row", class: isNumber && "number", "data-label": title }, content);
}
