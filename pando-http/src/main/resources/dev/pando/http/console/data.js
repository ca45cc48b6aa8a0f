// An administrator's view of a service's data. It sends requests only when the user acts, because each one is audited.

import { rowsOf, runSql, tablesOf } from "./api.js";
import { inWords } from "./dialogs.js";
import { el, say, set } from "./dom.js";
import { counted } from "./format.js";
import { printable } from "./payload.js";

const PAGE = 20;
const SHOWN_CHARACTERS = 1_000;

export class DataBrowser {
  #section;
  #tables;
  #sql;
  #next;
  #note;
  #service = null;
  #position = null; // where the next page of the selected table starts
  #request = null; // identifies the request in flight; the responses to earlier ones are ignored

  constructor(section) {
    this.#section = section;
    this.#tables = section.querySelector("select");
    this.#sql = section.querySelector("form");
    this.#next = section.querySelector(".pager button");
    this.#note = section.querySelector("[role=status]");
    section.querySelector(".heading > button").addEventListener("click", () => this.#listTables());
    this.#tables.addEventListener("change", () => this.#loadRows());
    this.#next.addEventListener("click", () => this.#loadRows(this.#position));
    this.#sql.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#load(() => runSql(this.#service, this.#sql.elements.sql.value), (page) => this.#show(page));
    });
  }

  /** Offers the data of a service, or hides the view for null. */
  offer(service) {
    const name = service?.name ?? null;
    set(this.#section, "hidden", name === null);
    set(this.#sql, "hidden", service?.data !== "sql");
    if (name !== this.#service) {
      this.#service = name;
      this.#request = null;
      set(this.#tables, "hidden", true);
      this.#show({ columns: [], rows: [] });
      say(this.#note, "");
    }
  }

  #listTables() {
    this.#load(
      () => tablesOf(this.#service),
      ({ rows }) => {
        const selected = this.#tables.value;
        this.#tables.replaceChildren(...rows.map(([name]) => el("option", { value: name, selected: name === selected }, printable(name))));
        set(this.#tables, "hidden", rows.length === 0);
        if (rows.length === 0) {
          say(this.#note, "The service has no tables.");
        } else {
          this.#loadRows();
        }
      },
    );
  }

  #loadRows(after) {
    this.#load(() => rowsOf(this.#service, { table: this.#tables.value, after, limit: PAGE }), (page) => this.#show(page));
  }

  async #load(fetchPage, use) {
    const request = {};
    this.#request = request;
    const { page, problem } = await fetchPage().then((page) => ({ page }), (problem) => ({ problem }));
    if (this.#request !== request) {
      return;
    }
    set(this.#note, "class", problem ? "trouble" : "quiet");
    if (problem) {
      this.#show({ columns: [], rows: [] });
      say(this.#note, printable(inWords(problem)));
    } else {
      use(page);
    }
  }

  #show({ columns, rows, more = false, next = null }) {
    const table = this.#section.querySelector("table");
    set(table, "hidden", columns.length === 0);
    table.tHead.replaceChildren(el("tr", {}, ...columns.map((column) => el("th", { scope: "col" }, printable(column)))));
    const cellsOf = (row) => row.map((value, i) => el("td", { "data-label": printable(columns[i]) }, el("bdi", {}, textOf(value))));
    table.tBodies[0].replaceChildren(...rows.map((row) => el("tr", {}, ...cellsOf(row))));
    this.#position = next;
    set(this.#next.parentElement, "hidden", next === null);
    say(this.#note, `${counted(rows.length, "row", "rows")}${more ? ", and more follow" : ""}.`);
  }
}

function textOf(value) {
  const text = typeof value === "string" ? value : JSON.stringify(value);
  return printable(text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text);
}
