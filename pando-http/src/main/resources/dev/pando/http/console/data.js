// An administrator's view of a service's data. It sends requests only when the user acts, because each one is audited.

import { parseExactly, rowsOf, runSql, tablesOf } from "./api.js";
import { inWords } from "./dialogs.js";
import { el, say, set, submitOnControlEnter } from "./dom.js";
import { counted } from "./format.js";
import { printable, printableLines } from "./payload.js";
import { showRows, withFields } from "./rows.js";

const PAGE = 20;
const NO_ROWS = { columns: [], rows: [] };
const SCHEMA = "SELECT sql FROM sqlite_schema WHERE sql NOT NULL AND tbl_name NOT GLOB 'sqlite_*' AND tbl_name NOT GLOB 'pando_*' ORDER BY tbl_name, type DESC, name";

export class DataBrowser {
  #section;
  #tables;
  #search;
  #sql;
  #schema;
  #previous;
  #next;
  #note;
  #service = null;
  #hasSql = false;
  #shown = {}; // the request and the positions of the page of rows that is shown
  #request = null; // identifies the request in flight; the responses to earlier ones are ignored

  constructor(section) {
    this.#section = section;
    this.#tables = section.querySelector("select");
    this.#search = section.querySelector("[role=search]");
    this.#sql = section.querySelector("form.editor");
    this.#schema = section.querySelector("details");
    [this.#previous, this.#next] = section.querySelectorAll(".pager button");
    this.#note = section.querySelector("[role=status]");

    section.querySelector(".heading > button").addEventListener("click", () => this.#listTables());
    this.#tables.addEventListener("change", () => {
      this.#search.reset();
      this.#loadFirstRows();
    });
    this.#search.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#loadFirstRows();
    });
    this.#previous.addEventListener("click", () => this.#loadRows(this.#shown.request, { before: this.#shown.previous }));
    this.#next.addEventListener("click", () => this.#loadRows(this.#shown.request, { after: this.#shown.next }));
    this.#schema.addEventListener("toggle", () => this.#loadSchema());
    submitOnControlEnter(this.#sql);
    this.#sql.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#load(() => runSql(this.#service, this.#sql.elements.sql.value), (page) => this.#show(page));
    });
  }

  /** Offers the data of a service, or hides the view for null. */
  offer(service) {
    const name = service?.name ?? null;
    this.#hasSql = service?.data === "sql";
    set(this.#section, "hidden", name === null);
    set(this.#sql, "hidden", !this.#hasSql);
    set(this.#schema, "hidden", !this.#hasSql);
    if (name !== this.#service) {
      this.#service = name;
      this.#request = null;
      this.#schema.open = false;
      this.#search.reset();
      set(this.#section, "aria-busy", null);
      set(this.#tables, "hidden", true);
      set(this.#search, "hidden", true);
      this.#show(NO_ROWS);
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
        set(this.#search, "hidden", rows.length === 0);
        if (rows.length === 0) {
          say(this.#note, "The service has no tables.");
        } else {
          this.#loadFirstRows();
        }
      },
    );
  }

  #loadFirstRows() {
    this.#loadRows({ table: this.#tables.value, prefix: partsOf(this.#search.elements.prefix.value), limit: PAGE }, {});
  }

  #loadRows(request, position) {
    this.#load(
      () => rowsOf(this.#service, { ...request, ...position }),
      (page) => this.#show(this.#hasSql ? page : withFields(page), request),
    );
  }

  async #loadSchema() {
    const text = this.#schema.querySelector("pre");
    const service = this.#service;
    say(text, "Loading …");
    if (!this.#schema.open) {
      return;
    }
    const found = await runSql(service, SCHEMA, 1_000).then(
      ({ rows, more }) => [...rows.map(([sql]) => `${sql.truncated ?? sql};`), ...(more ? ["…"] : [])].join("\n") || "The database has no tables.",
      inWords,
    );
    if (service === this.#service) {
      say(text, printableLines(found));
    }
  }

  async #load(fetchPage, use) {
    const request = {};
    this.#request = request;
    set(this.#section, "aria-busy", "true");
    set(this.#note, "class", "quiet");
    say(this.#note, "Loading …");
    const { page, problem } = await fetchPage().then((page) => ({ page }), (problem) => ({ problem }));
    if (this.#request !== request) {
      return;
    }
    set(this.#section, "aria-busy", null);
    if (problem) {
      this.#show(NO_ROWS);
      set(this.#note, "class", "trouble");
      say(this.#note, printable(inWords(problem)));
    } else {
      use(page);
    }
  }

  #show(page, request) {
    const { rows, more = false, previous = null, next = null } = page;
    showRows(this.#section.querySelector("table"), page);
    this.#shown = { request, previous, next };
    this.#previous.disabled = previous === null;
    this.#next.disabled = next === null;
    set(this.#next.parentElement, "hidden", previous === null && next === null);
    say(this.#note, `${counted(rows.length, "row", "rows")}${more ? ", and more follow" : ""}.`);
  }
}

/** Splits what the user has typed into a key's parts. A key of several parts is typed as the rows show it, in brackets. */
function partsOf(typed) {
  if (typed === "") {
    return [];
  }
  try {
    const parts = parseExactly(typed);
    return Array.isArray(parts) ? parts.map((part) => (typeof part === "string" ? part : JSON.stringify(part))) : [typed];
  } catch {
    return [typed];
  }
}
