// The log view: follows the end of the log and searches backwards from it. However fast the log grows, the page fetches
// and shows a bounded number of entries, and reports how many it skipped.

import { entries, ownStatus } from "./api.js";
import { inWords } from "./dialogs.js";
import { el, say, set, setValue } from "./dom.js";
import { bytes, count, counted } from "./format.js";
import { matcher, shown, size } from "./payload.js";
import * as place from "./place.js";
import { MAX_BYTES, lookBack } from "./search.js";

const AT_ONCE = 100; // the most entries fetched per second
const ROWS = 300;
const MAX_FOUND = 200;
const BRIEF = 200; // the payload characters shown until the row is expanded

export class LogView {
  #section;
  #toggle;
  #list;
  #rows;
  #note;
  #follow;
  #input;
  #forms;
  #form = "text";
  #wanted = ""; // the search in the place; empty if there is none
  #began;
  #hasBegun = new Promise((resolve) => (this.#began = resolve)); // resolves once the user may read the log
  #next = 0; // the next index to show; 0 until an entry is shown
  #search = null; // identifies the current search; replacing or clearing it cancels that search

  constructor({ section, toggle, list, note, follow, search, form }) {
    this.#section = section;
    this.#toggle = toggle;
    this.#list = list;
    this.#rows = list.querySelector("tbody");
    this.#note = note;
    this.#follow = follow;
    this.#input = search.elements.wanted;
    this.#forms = form;
    toggle.addEventListener("click", () => {
      place.go(section, { raw: place.get("raw") === null ? "open" : null });
      this.#list.scrollTop = this.#list.scrollHeight;
    });
    follow.addEventListener("click", () => (this.#following() ? this.#setFollowing(false) : this.#submit("")));
    list.addEventListener("scroll", () => this.#scrolled());
    this.#rows.addEventListener("focusin", () => this.#setFollowing(false)); // following would remove the focused row
    search.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#submit(this.#input.value.trim());
    });
    this.#input.addEventListener("input", () => {
      if (this.#input.value === "" && this.#wanted !== "") {
        this.#submit("");
      }
    });
    form.addEventListener("change", (event) => place.amend(section, { payloads: event.target.value }));
    place.watch(() => this.#followPlace());
    this.#followPlace();
  }

  /** Starts a search, or runs the current one again. An empty one follows the end of the log. */
  #submit(wanted) {
    if (wanted === this.#wanted) {
      this.#find(wanted);
    } else {
      place.go(this.#section, { log: wanted || null });
    }
  }

  #followPlace() {
    const isExpanded = place.get("raw") !== null;
    set(this.#toggle, "aria-expanded", String(isExpanded));
    say(this.#toggle, isExpanded ? "Hide raw entries" : "Show raw entries");
    this.collapsible(!this.#toggle.hidden);
    const form = place.get("payloads") === "hex" ? "hex" : "text";
    if (form !== this.#form) {
      this.#showAs(form);
    }
    const wanted = place.get("log") ?? "";
    if (wanted !== this.#wanted) {
      this.#wanted = wanted;
      setValue(this.#input, wanted);
      this.#find(wanted);
    }
  }

  /** Hides the entries behind a button, or stops doing so. A map's entries are encoded commands, and seldom of use. */
  collapsible(on) {
    set(this.#toggle, "hidden", !on);
    set(this.#section, "data-collapsed", on && this.#toggle.getAttribute("aria-expanded") !== "true");
  }

  /** Shows the entries committed since the last call. The arguments are the current ends of the log. */
  async advance(firstIndex, commitIndex) {
    this.#began();
    place.reveal(this.#section);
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
    const limit = payload.getAttribute("aria-expanded") === "true" ? Infinity : BRIEF;
    const rest = size(row.entry) > limit ? ` … (${bytes(size(row.entry))})` : "";
    say(payload, shown(row.entry, this.#form, limit) + rest || "(empty)");
  }

  #showAs(form) {
    this.#form = form;
    this.#forms.querySelector(`[value=${form}]`).checked = true;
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
    say(this.#note, "Searching …");
    await this.#hasBegun;
    try {
      const { commitIndex } = await ownStatus(); // the latest poll may lack the entry that the user has just caused
      await (/^#\d+$/.test(wanted) ? this.#goTo(Number(wanted.slice(1)), commitIndex, search) : this.#searchBack(wanted, commitIndex, search));
    } catch (problem) {
      if (this.#search === search) {
        say(this.#note, inWords(problem));
      }
    }
  }

  async #goTo(index, end, search) {
    const { entries: found } = index > end ? { entries: [] } : await entries(Math.max(index, 1), AT_ONCE, MAX_BYTES);
    if (this.#search !== search) {
      return;
    }
    this.#rows.append(...found.map((entry) => this.#row(entry)));
    say(this.#note, index > end ? `The log ends at entry ${count(end)}` : `Starting at entry ${count(index)}`);
  }

  async #searchBack(wanted, end, search) {
    let found = 0;
    let looked = 0;
    const tell = (state) => say(this.#note, `${counted(found, "entry", "entries")} found, newest first. ${state}`);
    for await (const part of lookBack(end, matcher(wanted))) {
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
