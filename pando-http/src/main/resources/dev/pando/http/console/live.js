// A paged list that reloads itself when the log has grown.

import { Pages } from "./pages.js";

/** Limits automatic reloads to about 1 MB per second, because a page may include large values. */
const RELOAD_BYTES_PER_MS = 1_000;

export class LivePages {
  #pages;
  #status = null;

  /** @param {import("./pages.js").Source} source */
  constructor(section, source) {
    this.#pages = new Pages(section, { ...source, load: (subject, position) => this.#load(source, subject, position) });
  }

  /** Follows the place, and reloads the page if it may have changed. A subject of null lists nothing. */
  async advance(status, subject) {
    this.#status = status;
    this.#pages.follow(subject);
    const page = this.#pages.currentPage;
    const isIncomplete = page === null || Boolean(page.trouble) || !status.canCommit;
    if (isIncomplete || (page.commitIndex !== status.commitIndex && performance.now() >= page.reloadAt)) {
      await this.#pages.poll();
    }
  }

  async #load(source, subject, position) {
    const { canCommit, commitIndex } = this.#status;
    if (!canCommit) {
      throw new Error("The cluster has no leader with a quorum.");
    }
    const page = await source.load(subject, position);
    return { ...page, commitIndex, reloadAt: performance.now() + JSON.stringify(page.rows).length / RELOAD_BYTES_PER_MS };
  }
}
