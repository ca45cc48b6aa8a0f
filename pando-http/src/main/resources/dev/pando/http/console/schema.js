// The statements that define a SQLite service's tables. They are read each time the user expands them.

import { runSql } from "./api.js";
import { inWords } from "./dialogs.js";
import { say, set } from "./dom.js";
import * as place from "./place.js";
import { printableLines } from "./text.js";

const SCHEMA = "SELECT sql FROM sqlite_schema WHERE sql NOT NULL AND tbl_name NOT GLOB 'sqlite_*' AND tbl_name NOT GLOB 'pando_*' ORDER BY tbl_name, type DESC, name";
const MAX_STATEMENTS = 1_000;

export class Schema {
  #details;
  #shown = null; // the service whose schema is expanded, or null

  constructor(details) {
    this.#details = details;
    details.querySelector("summary").addEventListener("click", (event) => {
      event.preventDefault();
      place.go(details.closest("section"), { schema: details.open ? null : "open" });
    });
  }

  /** Offers the schema of the service with this name, or hides it for null. */
  offer(service) {
    const wanted = place.get("schema") === null ? null : service;
    set(this.#details, "hidden", service === null);
    if (wanted === this.#shown) {
      return;
    }
    this.#shown = wanted;
    this.#details.open = wanted !== null;
    if (wanted !== null) {
      this.#load(wanted);
    }
  }

  async #load(service) {
    const text = this.#details.querySelector("pre");
    say(text, "Loading …");
    const found = await runSql(service, SCHEMA, 0, MAX_STATEMENTS).then(
      ({ rows, more }) => [...rows.map(([sql]) => `${sql.truncated ?? sql};`), ...(more ? ["…"] : [])].join("\n") || "The database has no tables.",
      inWords,
    );
    if (service === this.#shown) {
      say(text, printableLines(found));
    }
  }
}
