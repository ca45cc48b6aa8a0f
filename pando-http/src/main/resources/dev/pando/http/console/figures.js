// Selects the metrics of a status that each chart shows.

import { BINARY, Chart } from "./charts.js";
import { brief, bytes, micros } from "./format.js";
import { inOrder } from "./member.js";
import { Series, rate } from "./series.js";

const LATENCIES = [
  { name: "commit99", label: "commit p99", colour: 0, of: (vitals) => vitals.appends.commit.p99Micros },
  { name: "commit50", label: "commit p50", colour: 1, of: (vitals) => vitals.appends.commit.p50Micros },
  { name: "sync99", label: "sync p99", colour: 2, of: (vitals) => vitals.writes.sync.p99Micros },
  { name: "sync50", label: "sync p50", colour: 3, of: (vitals) => vitals.writes.sync.p50Micros },
];

/** Colour numbers, ordered so that adjacent colours are easy to distinguish. */
const APART = [0, 2, 4, 5, 6, 7, 1, 3];

export class Figures {
  #series = new Series();
  #former = null;
  #formerAt = 0;
  #colours = new Map(); // a member keeps its colour
  #rate = new Chart(document.getElementById("rate"), brief);
  #latency = new Chart(document.getElementById("latency"), micros);
  #lag = new Chart(document.getElementById("lag"), brief);
  #size = new Chart(document.getElementById("size"), bytes, BINARY);

  /** Entries committed per second, as of the latest sample. */
  perSecond = null;

  /**
   * Adds a sample at the current time.
   *
   * @param own the local status of the member that serves the page
   */
  add(status, own) {
    const now = performance.now();
    this.perSecond = rate(this.#former, own, (now - this.#formerAt) / 1_000);
    this.#former = own;
    this.#formerAt = now;
    const figures = { rate: this.perSecond, size: own.vitals?.storage.logBytes ?? null };
    for (const { name, of } of LATENCIES) {
      figures[name] = status.vitals ? of(status.vitals) : null;
    }
    for (const member of status.members) {
      figures[member.id] = member.lag;
    }
    this.#series.add(Date.now() / 1_000, figures);
  }

  /** @param {number[]} marks the times of leader changes, in seconds */
  show(status, called, marks) {
    this.#rate.show(this.#series, [{ name: "rate", label: "", colour: 0 }], marks);
    this.#latency.show(this.#series, LATENCIES, marks);
    this.#lag.show(this.#series, inOrder(status.members).map((member) => this.#line(member, called)), marks);
    this.#size.show(this.#series, [{ name: "size", label: "", colour: 0 }], marks);
  }

  #line({ id }, called) {
    if (!this.#colours.has(id)) {
      this.#colours.set(id, APART[this.#colours.size % APART.length]);
    }
    return { name: id, label: called.get(id), colour: this.#colours.get(id) };
  }
}
