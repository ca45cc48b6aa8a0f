// The log view: follows the end of the log and searches backwards from it. However fast the log grows, the page fetches
// and shows a bounded number of entries, and reports how many it skipped.

import { entries } from "./api.js";
import { inWords } from "./dialogs.js";
import { el, say, set } from "./dom.js";
import { bytes, count, counted } from "./format.js";
import { matcher, shown, size } from "./payload.js";
import { MAX_BYTES, lookBack } from "./search.js";

const AT_ONCE = 100; // the most entries fetched per second
const ROWS = 300;
const MAX_FOUND = 200;
const BRIEF = 200; // the payload characters shown until the row is expanded
const LONG = 20_000;

export class LogView {
  #section;
  #toggle;
  #list;
  #rows;
  #note;
  #follow;
  #form = "text";
  #end = 0; // the last committed index
  #began;
  #hasBegun = new Promise((resolve) => (this.#began = resolve)); // resolves once #end is known
  #next = 0; // the next index to show; 0 until an entry is shown
  #search = null; // identifies the current search; replacing or clearing it cancels that search

  constructor({ section, toggle, list, note, follow, search, form }) {
    this.#section = section;
    this.#toggle = toggle;
    this.#list = list;
    this.#rows = list.querySelector("tbody");
    this.#note = note;
    this.#follow = follow;
    toggle.addEventListener("click", () => {
      const expand = toggle.getAttribute("aria-expanded") !== "true";
      set(toggle, "aria-expanded", String(expand));
      say(toggle, expand ? "Hide raw entries" : "Show raw entries");
      this.collapsible(true);
      this.#list.scrollTop = this.#list.scrollHeight;
    });
    follow.addEventListener("click", () => (this.#following() ? this.#setFollowing(false) : this.#backToEnd()));
    list.addEventListener("scroll", () => this.#scrolled());
    search.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#find(search.elements.wanted.value.trim());
    });
    search.elements.wanted.addEventListener("input", (event) => {
      if (event.target.value === "" && this.#search) {
        this.#backToEnd();
      }
    });
    form.addEventListener("change", (event) => this.#showAs(event.target.value));
  }

  /** Hides the entries behind a button, or stops doing so. A map's entries are encoded commands, and seldom of use. */
  collapsible(on) {
    set(this.#toggle, "hidden", !on);
    set(this.#section, "data-collapsed", on && this.#toggle.getAttribute("aria-expanded") !== "true");
  }

  /** Shows the entries committed since the last call. The arguments are the current ends of the log. */
  async advance(firstIndex, commitIndex) {
    this.#end = commitIndex;
    this.#began();
    if (this.#section.hasAttribute("data-collapsed") || !this.#following() || commitIndex < this.#next) {
      return;
    }
    const from = Math.max(this.#next, commitIndex - AT_ONCE + 1, firstIndex, 1);
    try {
      const { entries: found } = await entries(from, AT_ONCE, MAX_BYTES);
      if (this.#following() && found.length > 0) {
        this.#append(from, found);
        say(this.#note, "");
      }
    } catch (problem) {
      say(this.#note, inWords(problem));
    }
  }

  #append(from, found) {
    if (this.#next > 0 && from > this.#next) {
      this.#rows.append(el("tr", { class: "gap" }, el("td", { colspan: 2 }), el("td", {}, `${counted(from - this.#next, "entry", "entries")} more`)));
    }
    this.#rows.append(...found.map((entry) => this.#row(entry)));
    this.#next = found.at(-1).index + 1;
    while (this.#rows.children.length > ROWS) {
      this.#rows.firstElementChild.remove();
    }
    this.#list.scrollTop = this.#list.scrollHeight;
  }

  #row(entry) {
    const payload = el("button", { type: "button", class: "payload", "aria-expanded": "false" });
    const row = el(
      "tr",
      { "data-kind": entry.kind },
      el("td", { class: "index number" }, count(entry.index)),
      el("td", { class: "term number" }, String(entry.term)),
      el("td", {}, payload),
    );
    row.entry = entry;
    payload.addEventListener("click", () => {
      set(payload, "aria-expanded", String(payload.getAttribute("aria-expanded") !== "true"));
      this.#fill(row);
    });
    this.#fill(row);
    return row;
  }

  #fill(row) {
    const payload = row.querySelector(".payload");
    const limit = payload.getAttribute("aria-expanded") === "true" ? LONG : BRIEF;
    const rest = size(row.entry) > limit ? ` … (${bytes(size(row.entry))})` : "";
    say(payload, shown(row.entry, this.#form, limit) + rest || "(empty)");
  }

  #showAs(form) {
    this.#form = form;
    for (const row of this.#rows.children) {
      if (row.entry) {
        this.#fill(row);
      }
    }
  }

  #following() {
    return this.#follow.getAttribute("aria-pressed") === "true";
  }

  #setFollowing(on) {
    set(this.#follow, "aria-pressed", String(on));
    say(this.#follow, on ? "Following" : "Follow new entries");
  }

  /** Stops following when the user scrolls up, so that the rows stay still for reading. */
  #scrolled() {
    const fromEnd = this.#list.scrollHeight - this.#list.clientHeight - this.#list.scrollTop;
    if (fromEnd > 60) {
      this.#setFollowing(false);
    }
  }

  #backToEnd() {
    this.#search = null;
    this.#next = 0;
    this.#rows.replaceChildren();
    say(this.#note, "");
    this.#setFollowing(true);
  }

  async #find(wanted) {
    if (wanted === "") {
      this.#backToEnd();
      return;
    }
    const search = {};
    this.#search = search;
    this.#setFollowing(false);
    this.#rows.replaceChildren();
    await this.#hasBegun;
    try {
      await (/^#\d+$/.test(wanted) ? this.#goTo(Number(wanted.slice(1))) : this.#searchBack(wanted, search));
    } catch (problem) {
      say(this.#note, inWords(problem));
    }
  }

  async #goTo(index) {
    const { entries: found } = await entries(Math.max(index, 1), AT_ONCE, MAX_BYTES);
    this.#rows.append(...found.map((entry) => this.#row(entry)));
    say(this.#note, found.length ? `Starting at entry ${count(index)}` : `The log ends at entry ${count(this.#end)}`);
  }

  async #searchBack(wanted, search) {
    let found = 0;
    let looked = 0;
    const tell = (state) => say(this.#note, `${counted(found, "entry", "entries")} found, newest first. ${state}`);
    for await (const part of lookBack(this.#end, matcher(wanted))) {
      if (this.#search !== search) {
        return;
      }
      looked += part.looked;
      const fits = part.found.slice(0, MAX_FOUND - found);
      found += fits.length;
      this.#rows.append(...fits.map((entry) => this.#row(entry)));
      tell(`Searched ${count(looked)} so far …`);
      if (found === MAX_FOUND) {
        tell("There may be more matches. Try a more specific search.");
        return;
      }
    }
    tell(`Searched all ${count(looked)} entries still in the log.`);
  }
}
