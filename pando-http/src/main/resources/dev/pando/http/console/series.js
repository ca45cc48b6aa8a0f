// The charts' data: one sample per second for the last five minutes.

export const SECONDS = 300;
const LONGEST_STEP = 5;

/** Named time series, stored as columns for uPlot. A column holds null for the times at which it had no value. */
export class Series {
  #times = [];
  #columns = new Map();

  /** @param {Record<string, number | null>} figures the values by name at `time`, which is in seconds */
  add(time, figures) {
    if (time - this.#times.at(-1) > LONGEST_STEP) {
      this.#push(time - 1, {}); // sampling was paused: draw a gap instead of a connecting line
    }
    this.#push(time, figures);
    this.#forget(time - SECONDS);
  }

  #push(time, figures) {
    this.#times.push(time);
    for (const name of Object.keys(figures)) {
      if (!this.#columns.has(name)) {
        this.#columns.set(name, new Array(this.#times.length - 1).fill(null));
      }
    }
    for (const [name, column] of this.#columns) {
      column.push(figures[name] ?? null);
    }
  }

  #forget(before) {
    while (this.#times[0] < before) {
      this.#times.shift();
      this.#columns.forEach((column) => column.shift());
    }
    for (const [name, column] of this.#columns) {
      if (column.every((figure) => figure === null)) {
        this.#columns.delete(name);
      }
    }
  }

  names() {
    return [...this.#columns.keys()];
  }

  /** Returns the column of times, followed by one column per name. */
  table(names) {
    return [this.#times, ...names.map((name) => this.#columns.get(name) ?? this.#times.map(() => null))];
  }
}

/** Returns the entries committed per second between two statuses, or null if that is unknown. */
export function rate(former, latter, seconds) {
  const more = former === null ? -1 : latter.commitIndex - former.commitIndex;
  return more < 0 || seconds <= 0 ? null : more / seconds;
}
