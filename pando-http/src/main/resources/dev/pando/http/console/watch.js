// Holds the latest cluster status: the leader's or, while no leader responds, that of the member that serves the page.

import { clusterStatus, eventsAfter, ownStatus } from "./api.js";

const STALE_MS = 3_000;
const MAX_EVENTS = 1_000;

export class Watch {
  own = null;
  events = [];
  problem = null; // why the last request to the member failed; null while it responds
  answeredAt = null; // the time of the member's last response
  #cluster = null;
  #clusterAt = 0;
  #lastEvent = 0;

  /** Fetches the member's local status, which it returns immediately, with or without a leader. */
  async askMember() {
    await this.#ask(async () => {
      this.own = await ownStatus();
      this.problem = null;
      this.answeredAt = Date.now();
    });
  }

  /** Fetches the events since the last call. */
  async askEvents() {
    await this.#ask(async () => {
      const fresh = await eventsAfter(this.#lastEvent);
      if (fresh.length > 0) {
        this.events = (this.#lastEvent === 0 ? fresh : this.events.concat(fresh)).slice(-MAX_EVENTS);
        this.#lastEvent = fresh.at(-1).id;
      }
    });
  }

  async #ask(question) {
    try {
      await question();
    } catch (problem) {
      this.problem = problem;
      this.#lastEvent = 0; // the member may have restarted, which resets its event ids
    }
  }

  /** Fetches the leader's status through the member. This can be slow while there is no leader. */
  async askLeader() {
    try {
      this.#cluster = await clusterStatus();
      this.#clusterAt = performance.now();
    } catch {
      // askMember runs too and reports the failure
    }
  }

  /** Returns the leader's status unless it is stale, otherwise the member's own; null before the first response. */
  status() {
    const fresh = this.#cluster !== null && performance.now() - this.#clusterAt < STALE_MS;
    return fresh && (this.own === null || this.#cluster.term >= this.own.term) ? this.#cluster : this.own;
  }
}
