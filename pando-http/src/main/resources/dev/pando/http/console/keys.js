// The key browser: lists one page of the replicated map's keys, and reloads it when the log has grown.

import { group, keys } from "./api.js";
import { el, keep, say, set } from "./dom.js";
import { bytes, count } from "./format.js";
import { LivePages } from "./live.js";
import { Trail } from "./pages.js";
import { mapsOf, pick } from "./picker.js";
import * as place from "./place.js";
import { printable } from "./text.js";
import { Value } from "./value.js";
import { valueView } from "./viewer.js";

const PAGE = 20;

export class KeyBrowser {
  #section;
  #choice;
  #pages;
  #status = null;

  constructor(section) {
    this.#section = section;
    this.#choice = section.querySelector("select");
    this.#pages = new LivePages(section, { name: "keys-page", noun: "keys", load, show: (page) => showEntries(section.querySelector("table"), page?.rows ?? []) });
    this.#choice.addEventListener("change", () => place.go(section, { map: this.#choice.value, "keys-page": null }));
    section.querySelector("form").addEventListener("submit", (event) => event.preventDefault());
    place.bindFilter(section.querySelector("[name=prefix]"), "keys", "keys-page");
    place.watch(() => {
      if (this.#status !== null) {
        this.advance(this.#status);
      }
    });
  }

  /** Reloads the page if it may have changed. Hides the section if the user may read no map. */
  async advance(status) {
    this.#status = status;
    const map = pick(this.#choice, mapsOf(status), place.get("map"));
    set(this.#section, "hidden", map === null);
    say(this.#section.querySelector("h2 span"), printable(map ?? ""));
    await this.#pages.advance(status, map === null ? null : { map, prefix: place.get("keys") ?? "" });
  }
}

/** A page starts after a key, and after a number of keys. */
async function load({ map, prefix }, position) {
  const trail = new Trail(position);
  const [after, skipped] = trail.start ?? [undefined, 0];
  const { entries, more } = await keys(map, prefix, after, PAGE);
  const total = skipped + entries.length;
  const range = `Keys ${count(skipped + 1)} to ${count(total)}${more ? ", and more follow" : ` of ${count(total)}`}.`;
  return { rows: entries, ...trail.neighbours(more ? [entries.at(-1).key, total] : null), note: entries.length > 0 ? range : whyEmpty(prefix, skipped) };
}

function whyEmpty(prefix, skipped) {
  if (skipped > 0) {
    return "There are no more keys.";
  }
  return prefix === "" ? `The map is empty. Add a key with: pando put ${group === null ? "" : `--group ${group} `}KEY VALUE` : `No key starts with “${prefix}”.`;
}

function showEntries(table, entries) {
  keep(table.tBodies[0], entries, (entry) => entry.key, createRow, updateRow);
  set(table, "hidden", entries.length === 0);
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
