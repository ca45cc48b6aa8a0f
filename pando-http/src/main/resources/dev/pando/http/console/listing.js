// A table that shows one page of a listing, and reloads it when the log has grown.

import { fillCell } from "./cell.js";
import { el, keep, say, set } from "./dom.js";
import { LivePages } from "./live.js";
import { Trail } from "./pages.js";

export class Listing {
  #source;
  #table;
  #pages;

  /**
   * @param source has the `noun` for its rows, their `key`, the `columns`, the note for an `empty` page, and `load`, which
   *     fetches a subject's page after a key. A column has a `title` and a row's `content`, and may have `isNumber` and `select`
   */
  constructor(section, source) {
    this.#source = source;
    const titles = source.columns.map(({ title, isNumber }) => el("th", { scope: "col", class: isNumber && "number" }, title));
    this.#table = el("table", { "aria-label": source.noun, hidden: true }, el("thead", {}, el("tr", {}, ...titles)), el("tbody"));
    section.append(this.#table);
    this.#pages = new LivePages(section, {
      name: `${section.id}-page`,
      noun: source.noun,
      load: (subject, position) => this.#load(subject, new Trail(position)),
      show: (page) => this.#show(page?.rows ?? []),
    });
  }

  /** Follows the place, and reloads the page if it may have changed. A subject of null lists nothing. */
  advance(status, subject) {
    return this.#pages.advance(status, subject);
  }

  async #load(subject, trail) {
    const { noun, key, load, empty } = this.#source;
    const { rows, more, unavailable = [] } = await load(subject, trail.start);
    const none = trail.number > 1 ? `There are no more ${noun}.` : empty;
    return {
      rows,
      ...trail.neighbours(more && rows.length > 0 ? rows.at(-1)[key] : null),
      note: rows.length === 0 ? none : "",
      trouble: unavailable.map(({ name, trouble }) => `${name}: ${trouble}`).join(" "),
    };
  }

  #show(rows) {
    const { key, columns } = this.#source;
    keep(
      this.#table.tBodies[0],
      rows,
      (row) => row[key],
      (row) => el("tr", {}, ...columns.map((column, i) => createCell(column, i === 0, row[key]))),
      (tr, row) => columns.forEach((column, i) => updateCell(tr.cells[i], column, row)),
    );
    set(this.#table, "hidden", rows.length === 0);
  }
}

function createCell({ title, isNumber, select }, isHeading, key) {
  const button = select ? el("button", { type: "button", title: `Show the ${title.toLowerCase()}`, click: () => select(key) }) : null;
  return el(isHeading ? "th" : "td", { scope: isHeading && "row", class: isNumber && "number", "data-label": title }, button);
}

function updateCell(cell, { content, select }, row) {
  if (select) {
    say(cell.firstElementChild, content(row).text);
  } else {
    fillCell(cell, content(row));
  }
}
