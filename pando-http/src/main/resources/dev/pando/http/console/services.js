// The view of a service's commands and queries, with the calls that this member has counted.

import { serviceList } from "./api.js";
import { CallForm } from "./call.js";
import { DataBrowser } from "./data.js";
import { inWords } from "./dialogs.js";
import { el, keep, say, set } from "./dom.js";
import { UNKNOWN, count, micros, span } from "./format.js";
import { printable } from "./payload.js";
import { pick } from "./picker.js";

const COLUMNS = [
  (request) => request.name,
  (request) => request.kind,
  (request) => count(request.calls),
  (request) => count(request.declaredErrors + request.rejections),
  (request) => count(request.failures),
  (request) => (request.handlerRuns ? micros(request.handlerMicros / request.handlerRuns) : UNKNOWN),
];

export class Services {
  #section;
  #call;
  #data;
  #choice;
  #names = [];

  constructor(section, callSection, dataSection) {
    this.#section = section;
    this.#call = new CallForm(callSection);
    this.#data = new DataBrowser(dataSection);
    this.#choice = section.querySelector("select");
    this.#choice.addEventListener("change", () => this.#load());
  }

  /** Updates the view. Queries do not grow the log, so the counters are read each time. */
  async advance(own) {
    this.#names = own.services ?? [];
    await this.#load();
  }

  async #load() {
    const name = pick(this.#choice, this.#names);
    set(this.#section, "hidden", name === null);
    if (name === null) {
      this.#call.offer(null);
      this.#data.offer(null);
      return;
    }
    say(this.#section.querySelector("h2 bdi"), printable(name));
    const service = await serviceList().then(
      (services) => services.find((each) => each.name === name) ?? { requests: [] },
      (problem) => ({ problem }),
    );
    if (this.#choice.value === name) {
      this.#show(service);
    }
  }

  #show(service) {
    const note = this.#section.querySelector("[role=status]");
    set(note, "class", service.problem ? "trouble" : "quiet");
    if (service.problem) {
      say(note, `Cannot read the counters. ${printable(inWords(service.problem))}`);
      return;
    }
    say(note, "Counted since this member loaded the service: all commands, and the queries that it has served.");
    const lock = this.#section.querySelector(".write-lock");
    set(lock, "hidden", !service.writeLock);
    say(lock, service.writeLock ? describeLock(service.writeLock) : "");
    const headings = [...this.#section.querySelectorAll("thead th")];
    keep(
      this.#section.querySelector("tbody"),
      service.requests,
      (request) => request.name,
      () => el("tr", {}, ...headings.map(createCell)),
      (tr, request) => COLUMNS.forEach((text, i) => say(tr.cells[i], printable(text(request)))),
    );
    keep(
      this.#section.querySelector("ul"),
      service.requests.filter((request) => request.lastFailure),
      (request) => request.name,
      () => el("li", { class: "trouble" }),
      (li, request) => say(li, printable(request.lastFailure)),
    );
    this.#call.offer(service);
    this.#data.offer(service.browsable ? service : null);
  }
}

function describeLock({ holder, heldMs, waiting, commit }) {
  if (!holder) {
    return "No transaction holds the write lock.";
  }
  const others = waiting ? ` Waiting for it: ${count(waiting)}.` : "";
  const progress = commit
    ? ` Its commit is ${printable(commit.step)}, at ${count(commit.bytes)} of ${count(commit.totalBytes)} bytes.`
    : "";
  return `${printable(holder)} has held the write lock for ${span(heldMs)}.${progress}${others}`;
}

function createCell(heading, i) {
  const attributes = { scope: i === 0 && "row", class: heading.className || null, "data-label": heading.textContent };
  return el(i === 0 ? "th" : "td", attributes);
}
