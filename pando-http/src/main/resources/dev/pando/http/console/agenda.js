// An administrator's view of a service's timers and undelivered messages. It sends requests only when the user acts,
// because each one is audited.

import { agendaOf } from "./api.js";
import { jsonContent, missingContent, textContent } from "./cell.js";
import { say, set } from "./dom.js";
import { counted } from "./format.js";
import { Pages, Trail } from "./pages.js";
import * as place from "./place.js";
import { showRows } from "./rows.js";

const PAGE = 20;
const COLUMNS = ["Key", "Command or outbox", "Due", "Failed attempts", "Content"];

/** Removes this view from the place. */
export const NO_AGENDA = { agenda: null, "agenda-page": null };

export class Agenda {
  #section;
  #button;
  #pages;

  constructor(section) {
    this.#section = section;
    this.#button = section.querySelector(".heading > button");
    this.#pages = new Pages(section, { name: "agenda-page", noun: "messages and timers", load, show: (page) => showRows(section.querySelector("table"), page) });
    this.#button.addEventListener("click", () => (isOpen() ? this.refresh() : place.go(section, { agenda: "open" })));
  }

  /** Offers the agenda of a transactional service, or hides the view for null. */
  offer(service) {
    set(this.#section, "hidden", service === null);
    say(this.#section.querySelector(".heading p"), service === null ? "" : `${counted(service.outboxBacklog, "message is", "messages are")} waiting`);
    say(this.#button, isOpen() ? "Refresh" : "Show list");
    this.#pages.follow(service !== null && isOpen() ? service.name : null);
  }

  /** Reads the items on screen again. */
  refresh() {
    this.#pages.refresh();
  }
}

function isOpen() {
  return place.get("agenda") !== null;
}

async function load(service, position) {
  const trail = new Trail(position);
  const { items, next } = await agendaOf(service, trail.start ?? "", PAGE);
  const timers = items.filter((item) => item.time !== undefined).length;
  const found = `${counted(timers, "timer", "timers")} and ${counted(items.length - timers, "message", "messages")}`;
  return {
    columns: items.length === 0 ? [] : COLUMNS,
    rows: items.map(cellsOf),
    ...trail.neighbours(next),
    note: `${found}${next === null ? "" : ", and more follow"}.`,
  };
}

function cellsOf({ key, name, time, failures, content }) {
  const ifAny = (value) => (value === undefined ? missingContent("–") : jsonContent(value));
  return [textContent(key), textContent(name), ifAny(time), ifAny(failures), jsonContent(content)];
}
