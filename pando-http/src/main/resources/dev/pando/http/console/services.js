// The view of a service's commands and queries, with the calls that this member has counted.

import { Agenda, NO_AGENDA } from "./agenda.js";
import { Problem, serviceList } from "./api.js";
import { CallForm, NO_CALL } from "./call.js";
import { DataBrowser, NO_DATA } from "./data.js";
import { inWords } from "./dialogs.js";
import { el, keep, say, set } from "./dom.js";
import { UNKNOWN, count, micros, span } from "./format.js";
import { pick } from "./picker.js";
import * as place from "./place.js";
import { printable } from "./text.js";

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
  #agenda;
  #choice;
  #names = [];
  #overviews = new Map(); // by name, the latest overview that the member could give of each service
  #problems = new Map(); // by name, why the latest attempt has failed

  constructor({ section, call, data, agenda }) {
    this.#section = section;
    this.#data = new DataBrowser(data);
    this.#agenda = new Agenda(agenda);
    this.#call = new CallForm(call, () => {
      this.#data.refresh();
      this.#agenda.refresh();
    });
    this.#choice = section.querySelector("select");
    this.#choice.addEventListener("change", () => place.go(section, { service: this.#choice.value, ...NO_CALL, ...NO_DATA, ...NO_AGENDA }));
    place.watch(() => this.#follow());
  }

  /** Updates the view. Queries do not grow the log, so the counters are read each time. */
  async advance(own) {
    const names = own.services ?? [];
    const listed = names.length === 0 ? [] : await serviceList().catch((problem) => names.map((name) => ({ name, problem })));
    const failed = listed.filter((service) => service.problem);
    this.#names = names;
    this.#problems = new Map(failed.map(({ name, problem }) => [name, new Problem(problem)]));
    for (const service of listed.filter((each) => !each.problem)) {
      this.#overviews.set(service.name, service);
    }
    this.#follow();
  }

  #follow() {
    const name = pick(this.#choice, this.#names, place.get("service"));
    const service = this.#overviews.get(name) ?? null;
    const isBrowsable = service?.browsable === true;
    set(this.#section, "hidden", name === null);
    if (name !== null) {
      say(this.#section.querySelector("h2 bdi"), printable(name));
      this.#show(service ?? { requests: [] }, this.#problems.get(name));
      place.reveal(this.#section);
    }
    this.#call.offer(service);
    this.#data.offer(isBrowsable ? service : null);
    this.#agenda.offer(isBrowsable && service.outboxBacklog !== undefined ? service : null);
  }

  #show(service, problem) {
    const note = this.#section.querySelector("[role=status]");
    const coverage = "Counted since this member loaded the service: all commands, and the queries that it has served.";
    set(note, "class", problem ? "trouble" : "quiet");
    say(note, problem ? `Cannot read the counters. ${printable(inWords(problem))}` : coverage);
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
