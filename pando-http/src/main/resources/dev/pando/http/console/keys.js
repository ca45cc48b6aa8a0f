// The key browser: lists one page of the replicated map's keys, and reloads it when the log has grown.

import { group, keys } from "./api.js";
import { inWords } from "./dialogs.js";
import { el, keep, say, set } from "./dom.js";
import { bytes, count } from "./format.js";
import { printable } from "./payload.js";
import { mapsOf, pick } from "./picker.js";
import { Value } from "./value.js";
import { valueView } from "./viewer.js";

const PAGE = 20;

/** Limits automatic reloads to about 1 MB per second, because a page includes its values. */
const RELOAD_BYTES_PER_MS = 1_000;

export class KeyBrowser {
  #section;
  #table;
  #note;
  #previous;
  #next;
  #map = null;
  #prefix = "";
  #earlier = []; // for each earlier page, its last key and the number of keys up to there
  #page = { entries: [], more: false };
  #status = null;
  #loadedIndex = null; // the commit index that the page reflects; null if the page must be loaded
  #reloadAt = 0;
  #request = null; // identifies the request in flight; the responses to earlier ones are ignored
  #moving = false; // whether the rows belong to another prefix or page than the one requested

  constructor(section) {
    this.#section = section;
    this.#table = section.querySelector("table");
    this.#note = section.querySelector("#keys-note");
    [this.#previous, this.#next] = section.querySelectorAll(".pager button");
    section.querySelector("select").addEventListener("change", () => this.advance(this.#status));
    const form = section.querySelector("form");
    form.addEventListener("submit", (event) => event.preventDefault());
    form.addEventListener("input", () => {
      this.#prefix = form.elements.prefix.value;
      this.#move([]);
    });
    this.#previous.addEventListener("click", () => {
      if (this.#earlier.length > 0) {
        this.#move(this.#earlier.slice(0, -1));
      }
    });
    this.#next.addEventListener("click", () => {
      const { entries, more } = this.#page;
      if (more && !this.#moving) {
        this.#move([...this.#earlier, { key: entries.at(-1).key, total: this.#skipped() + entries.length }]);
      }
    });
  }

  /** Reloads the page if it may have changed. Hides the section if the user may read no map. */
  async advance(status) {
    this.#status = status;
    const map = pick(this.#section.querySelector("select"), mapsOf(status));
    const hasChanged = map !== this.#map;
    this.#map = map;
    set(this.#section, "hidden", map === null);
    if (map === null) {
      return;
    }
    say(this.#section.querySelector("h2 span"), printable(map));
    if (hasChanged) {
      this.#show({ entries: [], more: false });
      this.#move([]);
    }
    const isStale = status.commitIndex !== this.#loadedIndex && performance.now() >= this.#reloadAt;
    if (this.#request === null && (isStale || !status.canCommit)) {
      await this.#load();
    }
  }

  #move(earlier) {
    this.#earlier = earlier;
    this.#moving = true;
    this.#load();
  }

  async #load() {
    const { canCommit, commitIndex } = this.#status;
    const request = {};
    this.#request = request;
    const outcome = canCommit
      ? await keys(this.#map, this.#prefix, this.#earlier.at(-1)?.key, PAGE).catch((problem) => ({ failure: inWords(problem) }))
      : { failure: "The cluster has no leader with a quorum." };
    if (this.#request !== request) {
      return;
    }
    this.#request = null;
    if (outcome.failure === undefined) {
      this.#loaded(outcome, commitIndex);
    } else {
      this.#failed(outcome.failure);
    }
    this.#moving = false;
  }

  #loaded(page, commitIndex) {
    const length = page.entries.reduce((sum, entry) => sum + (entry.value ?? entry.valueBase64).length, 0);
    this.#loadedIndex = commitIndex;
    this.#reloadAt = performance.now() + length / RELOAD_BYTES_PER_MS;
    this.#show(page);
    set(this.#note, "class", "quiet");
    say(this.#note, this.#summary());
  }

  #failed(reason) {
    this.#loadedIndex = null;
    this.#show(this.#moving ? { entries: [], more: false } : this.#page);
    set(this.#note, "class", "trouble");
    say(this.#note, `Cannot read the keys. ${reason}${this.#page.entries.length ? " Those shown may be out of date." : ""}`);
  }

  #skipped() {
    return this.#earlier.at(-1)?.total ?? 0;
  }

  #summary() {
    const { entries, more } = this.#page;
    const skipped = this.#skipped();
    if (entries.length > 0) {
      const last = count(skipped + entries.length);
      return `Keys ${count(skipped + 1)} to ${last}${more ? ", and more follow" : ` of ${last}`}.`;
    }
    if (skipped > 0) {
      return "There are no more keys.";
    }
    return this.#prefix === "" ? `The map is empty. Add a key with: pando put ${group === null ? "" : `--group ${group} `}KEY VALUE` : `No key starts with “${printable(this.#prefix)}”.`;
  }

  #show(page) {
    this.#page = page;
    set(this.#table, "hidden", page.entries.length === 0);
    keep(this.#table.tBodies[0], page.entries, (entry) => entry.key, createRow, updateRow);
    set(this.#previous.parentElement, "hidden", this.#earlier.length === 0 && !page.more);
    enable(this.#previous, this.#earlier.length > 0, "This is the first page.");
    enable(this.#next, page.more, "This is the last page.");
  }
}

function enable(button, isEnabled, reason) {
  set(button, "aria-disabled", isEnabled ? null : "true");
  set(button, "title", isEnabled ? null : reason);
}

function createRow({ key }) {
  const toggle = el("button", { type: "button", class: "key", "aria-expanded": "false" }, printable(key) || "(empty key)");
  const row = el(
    "tr",
    {},
    el("th", { scope: "row" }, toggle),
    el("td", { class: "value" }),
    el("td", { class: "number size" }),
    el("td", { class: "number version" }),
  );
  toggle.addEventListener("click", () => {
    set(toggle, "aria-expanded", String(toggle.getAttribute("aria-expanded") !== "true"));
    fillValue(row);
  });
  return row;
}

function updateRow(row, entry) {
  if (row.value?.version !== entry.version) {
    row.value = new Value(entry);
    say(row.querySelector(".size"), row.value.size === 0 ? "0 B" : bytes(row.value.size));
    say(row.querySelector(".version"), count(entry.version));
    fillValue(row);
  }
}

/** Shows the start of the row's value, or the viewer if the row is expanded. An open viewer is updated in place. */
function fillValue(row) {
  const cell = row.querySelector(".value");
  if (row.querySelector(".key").getAttribute("aria-expanded") !== "true") {
    row.viewer = null;
    cell.replaceChildren(el("span", { class: "preview", "data-form": row.value.forms[0] }, row.value.preview()));
    return;
  }
  if (!row.viewer) {
    row.viewer = valueView();
    cell.replaceChildren(row.viewer.element);
  }
  row.viewer.show(row.value);
}
