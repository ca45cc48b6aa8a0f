// Loads one page of a list at a time, and runs the list's note and its buttons Previous and Next. The rows on screen
// always belong to the subject and the position in the place.

import { inWords } from "./dialogs.js";
import { el, say, set } from "./dom.js";
import * as place from "./place.js";
import { printable } from "./text.js";

const FIRST = "";

/** Why a page is loaded: the place has changed, the user turns the page or asks for a refresh, or a timer is due. */
const Purpose = Object.freeze({ OPEN: "open", TURN: "turn", REFRESH: "refresh", POLL: "poll" });

/**
 * @typedef {object} Page
 * @property {unknown[]} rows
 * @property {string | null} previous the position of the previous page; null if there is none
 * @property {string | null} next
 * @property {string} note
 * @property {string} [trouble] replaces the note if some rows could not be read
 *
 * @typedef {object} Source
 * @property {string} name the name of the position in the place
 * @property {string} noun what the rows are
 * @property {(subject: any, position: string) => Promise<Page>} load the position of the first page is empty
 * @property {(page: Page | null) => void} show null removes the rows
 */

export class Pages {
  #section;
  #source;
  #note = el("p", { class: "quiet", role: "status" });
  #previous = el("button", { type: "button", click: () => this.#turn(this.#previousPosition()) }, "Previous");
  #next = el("button", { type: "button", click: () => this.#turn(this.#page?.next ?? null) }, "Next");
  #pager = el("div", { class: "pager", hidden: true }, this.#previous, " ", this.#next);
  #subject = null;
  #position = FIRST;
  #page = null; // the page on screen
  #currentPage = null; // the same page, unless the latest attempt to reload it has failed
  #request = null; // the request in flight; the responses to earlier ones are ignored

  /** @param {Source} source */
  constructor(section, source) {
    this.#section = section;
    this.#source = source;
    section.append(el("div", { class: "footing" }, this.#note, this.#pager));
  }

  /** The page on screen, or null if there is none or its reload has failed. */
  get currentPage() {
    return this.#currentPage;
  }

  /**
   * Shows the page that the place names, unless that is already done.
   *
   * @param subject what is listed, such as a table and a prefix, as JSON data; null for nothing
   */
  follow(subject) {
    const position = place.get(this.#source.name) ?? FIRST;
    if (JSON.stringify(subject) === JSON.stringify(this.#subject) && position === this.#position) {
      return;
    }
    this.#subject = subject;
    this.#position = position;
    this.#section.style.minHeight = `${this.#section.offsetHeight}px`; // the page must not jump while the rows are gone
    this.#show(null);
    if (subject === null) {
      this.#endRequest();
      this.tell("");
    } else {
      this.#load(Purpose.OPEN, position);
    }
  }

  /** Reloads the page, because its rows may have changed since any earlier request. */
  refresh() {
    if (this.#request?.purpose === Purpose.TURN) {
      this.#load(Purpose.TURN, this.#request.position);
    } else if (this.#subject !== null) {
      this.#load(Purpose.REFRESH, this.#position);
    }
  }

  /** Reloads the page unobtrusively, unless a request is in flight. */
  async poll() {
    if (this.#request === null && this.#subject !== null) {
      await this.#load(Purpose.POLL, this.#position);
    }
  }

  tell(text) {
    set(this.#note, "class", "quiet");
    say(this.#note, printable(text));
  }

  warn(text) {
    set(this.#note, "class", "trouble");
    say(this.#note, printable(text));
  }

  #turn(position) {
    if (position !== null) {
      this.#load(Purpose.TURN, position);
    }
  }

  /** A page that is empty or unreadable leads back to the first one. */
  #previousPosition() {
    const isStranded = this.#position !== FIRST && !this.#page?.rows.length;
    return this.#page?.previous ?? (isStranded ? FIRST : null);
  }

  async #load(purpose, position) {
    const request = { purpose, position };
    this.#request = request;
    if (purpose !== Purpose.POLL) {
      set(this.#section, "aria-busy", "true");
      this.tell("Loading …");
    }
    const { page, problem } = await this.#source.load(this.#subject, position).then((page) => ({ page }), (problem) => ({ problem }));
    if (this.#request !== request) {
      return;
    }
    if (problem) {
      this.#failed(purpose, problem);
    } else {
      this.#loaded(request, page);
    }
    this.#endRequest();
    place.reveal(this.#section);
  }

  #loaded({ purpose, position }, page) {
    this.#position = position;
    this.#show(page);
    if (page.trouble) {
      this.warn(page.trouble);
    } else {
      this.tell(page.note);
    }
    if (purpose === Purpose.TURN) {
      place.go(this.#section, { [this.#source.name]: position || null });
      this.#scrollToFirstRow();
    }
  }

  #failed(purpose, problem) {
    if (purpose === Purpose.TURN) {
      this.warn(`Cannot turn the page. ${inWords(problem)}`);
      return;
    }
    this.#currentPage = null;
    this.warn(`Cannot read the ${this.#source.noun}. ${inWords(problem)}${this.#page?.rows.length ? " Those shown may be out of date." : ""}`);
  }

  #show(page) {
    this.#page = page;
    this.#currentPage = page;
    this.#source.show(page);
    // Unlike "disabled", this attribute leaves the keyboard's focus on the button.
    set(this.#previous, "aria-disabled", this.#previousPosition() === null && "true");
    set(this.#next, "aria-disabled", (page?.next ?? null) === null && "true");
  }

  #endRequest() {
    this.#request = null;
    this.#section.style.minHeight = "";
    set(this.#section, "aria-busy", null);
    const isOfUse = this.#pager.querySelector(":not([aria-disabled]), :focus") !== null;
    set(this.#pager, "hidden", !isOfUse);
  }

  #scrollToFirstRow() {
    const table = this.#section.querySelector("table");
    const frame = table.closest(".scrolling") ?? table;
    frame.scrollTop = 0;
    if (frame.getBoundingClientRect().top < 0) {
      frame.scrollIntoView();
    }
  }
}

/** The position in a list that the server can only continue forwards. It holds the start of each page after the first. */
export class Trail {
  #starts;

  constructor(position) {
    this.#starts = parseStarts(position);
  }

  /** Where this page starts; undefined for the first page. */
  get start() {
    return this.#starts.at(-1);
  }

  /** The number of this page, from 1. */
  get number() {
    return this.#starts.length + 1;
  }

  /**
   * @param nextStart where the next page starts, as JSON data; null if this page is the last
   * @returns {{previous: string | null, next: string | null}}
   */
  neighbours(nextStart) {
    const positionOf = (starts) => (starts.length === 0 ? FIRST : JSON.stringify(starts));
    return {
      previous: this.#starts.length === 0 ? null : positionOf(this.#starts.slice(0, -1)),
      next: nextStart === null ? null : positionOf([...this.#starts, nextStart]),
    };
  }
}

function parseStarts(position) {
  try {
    return position === FIRST ? [] : [...JSON.parse(position)];
  } catch {
    throw new Error("The link's page is invalid. Press Previous for the first page.");
  }
}
