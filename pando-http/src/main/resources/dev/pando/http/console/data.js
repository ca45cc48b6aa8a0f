// An administrator's view of a service's data: a table's rows, or the result of SQL. It sends requests only when the
// user acts, because each one is audited.

import { rowsOf, runSql, tablesOf } from "./api.js";
import { inWords } from "./dialogs.js";
import { el, keep, say, set, setValue, submitOnControlEnter } from "./dom.js";
import { count, counted } from "./format.js";
import { Pages, Trail } from "./pages.js";
import * as place from "./place.js";
import { hintFor, partsOf } from "./prefix.js";
import { recordGrid, showRows, sqlGrid } from "./rows.js";
import { Schema } from "./schema.js";
import { printable } from "./text.js";

const TABLE_PAGE = 20;
const SQL_PAGE = 100;
const PLAIN_HINT = "Search by key";

/** Removes the rows from the place. `sql` is the statement that has run, and `draft` the editor's text if it differs. */
const NO_ROWS = { table: null, prefix: null, sql: null, page: null };

/** Removes all of this view from the place. */
export const NO_DATA = { ...NO_ROWS, draft: null, schema: null };

export class DataBrowser {
  #section;
  #choice;
  #search;
  #button;
  #editor;
  #schema;
  #pages;
  #service = null;
  #subject = null; // the service with a table and a prefix, or with a statement; null if no rows are shown
  #tables = null; // the names of the service's tables; null if they must be read

  constructor(section) {
    this.#section = section;
    this.#choice = section.querySelector("select");
    this.#search = section.querySelector("[name=prefix]");
    this.#button = section.querySelector(".heading > button");
    this.#editor = section.querySelector("textarea");
    this.#schema = new Schema(section.querySelector("details"));
    this.#pages = new Pages(section, {
      name: "page",
      noun: "rows",
      load: (subject, position) => this.#load(subject, position),
      show: (page) => this.#show(page),
    });

    this.#button.addEventListener("click", () => (this.#subject === null ? this.#openFirstTable() : this.#reload()));
    this.#choice.addEventListener("change", () => this.#openTable(this.#choice.value, ""));
    this.#search.form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#openTable(this.#subject.table, this.#search.value);
    });
    this.#search.addEventListener("input", () => {
      if (this.#search.value === "" && this.#subject.prefix !== "") {
        this.#openTable(this.#subject.table, "");
      }
    });
    this.#editor.addEventListener("input", () => place.amend(section, { draft: this.#editor.value }));
    submitOnControlEnter(this.#editor.form);
    this.#editor.form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#open({ sql: this.#editor.value, draft: null });
    });
  }

  /** Shows the part of a service's data that the place names, or hides the view for null. */
  offer(service) {
    if (service?.name !== this.#service?.name) {
      this.#tables = null;
    }
    this.#service = service;
    const hasSql = service?.data === "sql";
    set(this.#section, "hidden", service === null);
    set(this.#editor.form, "hidden", !hasSql);
    setValue(this.#editor, place.get("draft") ?? place.get("sql") ?? "");
    this.#schema.offer(hasSql ? service.name : null);

    const subject = service === null ? null : subjectOf(service.name, hasSql);
    if (JSON.stringify(subject) !== JSON.stringify(this.#subject)) {
      this.#subject = subject;
      this.#search.value = subject?.prefix ?? "";
      this.#search.placeholder = PLAIN_HINT;
      set(this.#search.form, "hidden", subject?.table === undefined);
      say(this.#button, subject === null ? "Show tables" : "Refresh");
      this.#showChoice();
    }
    this.#pages.follow(subject);
    if (service !== null && subject === null) {
      place.reveal(this.#section);
    }
  }

  /** Reads the rows on screen again. */
  refresh() {
    this.#pages.refresh();
  }

  #reload() {
    this.#tables = null;
    this.refresh();
  }

  async #openFirstTable() {
    const { name } = this.#service;
    this.#pages.tell("Loading …");
    const problem = await this.#listTables(name).then(() => null, (problem) => problem);
    if (name !== this.#service?.name || this.#subject !== null) {
      return;
    }
    if (problem !== null) {
      this.#pages.warn(`Cannot read the tables. ${inWords(problem)}`);
    } else if (this.#tables.length === 0) {
      this.#pages.tell("The service has no tables.");
    } else {
      this.#openTable(this.#tables[0], "");
    }
  }

  #openTable(table, prefix) {
    this.#open({ table, prefix: prefix || null, draft: this.#editor.value || null });
  }

  #open(changes) {
    const isNew = Object.keys(NO_ROWS).some((name) => place.get(name) !== (changes[name] ?? null));
    if (isNew) {
      place.go(this.#section, { ...NO_ROWS, ...changes });
    } else {
      this.refresh();
    }
  }

  async #listTables(service) {
    const { rows } = await tablesOf(service);
    if (service === this.#service?.name) {
      this.#tables = rows.map(([name]) => name);
      this.#showChoice();
    }
  }

  /** The list names what the rows belong to, even if that is a statement or an unknown table. */
  #showChoice() {
    const isSql = this.#subject?.sql !== undefined;
    const selected = this.#subject?.table ?? "";
    const tables = this.#tables ?? [];
    const names = tables.includes(selected) ? tables : [selected, ...tables];
    const label = (name) => (isSql && name === "" ? "SQL result" : printable(name));
    keep(this.#choice, names, String, (name) => el("option", { value: name, disabled: name === "" }), (option, name) => say(option, label(name)));
    setValue(this.#choice, selected);
    set(this.#choice, "hidden", this.#subject === null);
  }

  async #load(subject, position) {
    if (this.#tables === null) {
      await this.#listTables(subject.service);
    }
    return subject.sql === undefined ? loadRows(subject, position) : loadResult(subject, position);
  }

  #show(page) {
    showRows(this.#section.querySelector("table"), page);
    if (page?.hint) {
      this.#search.placeholder = page.hint;
      set(this.#search.form, "hidden", !page.hasKey);
    }
  }
}

function subjectOf(service, hasSql) {
  if (hasSql && place.get("sql") !== null) {
    return { service, sql: place.get("sql") };
  }
  return place.get("table") === null ? null : { service, hasSql, table: place.get("table"), prefix: place.get("prefix") ?? "" };
}

/** A position is one of the server's, after the name of the field that takes it. */
async function loadRows({ service, hasSql, table, prefix }, position) {
  const [, direction, key] = /^(after|before):(.*)$/.exec(position) ?? [];
  const page = await rowsOf(service, { table, prefix: partsOf(prefix), limit: TABLE_PAGE, ...(direction && { [direction]: key }) });
  const found = prefix === "" ? "" : ` found for “${prefix}”`;
  return {
    ...(hasSql ? sqlGrid(page) : recordGrid(page)),
    previous: page.previous ? `before:${page.previous}` : null,
    next: page.next ? `after:${page.next}` : null,
    note: `${counted(page.rows.length, "row", "rows")}${found}${page.more ? ", and more follow" : ""}.`,
    hint: hintFor(page),
    hasKey: page.keyColumns?.length !== 0,
  };
}

async function loadResult({ service, sql }, position) {
  const trail = new Trail(position);
  const offset = trail.start ?? 0;
  const page = await runSql(service, sql, offset, SQL_PAGE);
  const end = offset + page.rows.length;
  const isPart = page.rows.length > 0 && (offset > 0 || page.more);
  const range = `Rows ${count(offset + 1)} to ${count(end)}${page.more ? ", and more follow" : ` of ${count(end)}`}.`;
  return { ...sqlGrid(page), ...trail.neighbours(page.more ? end : null), note: isPart ? range : `${counted(page.rows.length, "row", "rows")}.` };
}
