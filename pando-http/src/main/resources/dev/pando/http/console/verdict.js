// The head of the page: whether all is well, and if not, what is wrong and what to do.

import { say, set } from "./dom.js";

export class Verdict {
  #box;

  constructor(box) {
    this.#box = box;
  }

  /** @param {{level: string, title: string, detail: string, remedy: string}[]} troubles the worst first */
  show([worst, ...others], summary) {
    const [title, detail, remedy, also] = this.#box.children;
    set(this.#box, "data-level", worst?.level ?? "good");
    say(title, worst?.title ?? "The cluster is healthy");
    say(detail, worst?.detail ?? summary);
    say(remedy, worst?.remedy ?? "");
    say(also, others.length ? `Also: ${others.map((other) => other.title).join("; ")}.` : "");
  }
}
