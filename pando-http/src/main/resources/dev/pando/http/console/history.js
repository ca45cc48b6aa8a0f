// The event history: describes elections, membership changes and other events in sentences, newest first.

import { el, keep, say, set } from "./dom.js";
import { names } from "./names.js";

/** Texts for events about another member. They replace the server's text so that the page's member names are used. */
const HEARD = { silent: "is not responding.", heard: "is responding again." };

export class History {
  #list;
  #shown = null;

  constructor(list) {
    this.#list = list;
  }

  show(events) {
    if (events === this.#shown) {
      return;
    }
    this.#shown = events;
    keep(
      this.#list,
      told(events).reverse(),
      (each) => each.id,
      () => el("li", {}, el("time"), el("span")),
      (item, each) => {
        const [time, text] = item.children;
        set(item, "data-kind", each.kind);
        set(time, "datetime", each.at);
        set(time, "title", new Date(each.at).toLocaleString());
        say(time, clock(new Date(each.at)));
        say(text, each.text);
      },
    );
  }
}

/** Formats the time of day, or the date if it is more than a day ago. */
function clock(date) {
  return Date.now() - date < 86_400_000
    ? date.toLocaleTimeString("en-GB")
    : date.toLocaleDateString("en-GB", { day: "numeric", month: "short" });
}

/** @returns {{id: number, at: string, kind: string, text: string}[]} the descriptions in event order, omitting events with no visible change */
export function told(events) {
  const addresses = Object.assign({}, ...events.filter((event) => event.addresses).map((event) => event.addresses));
  const called = names(Object.entries(addresses).map(([id, address]) => ({ id, address })));
  const name = (id) => called.get(id) ?? id.slice(0, 8);
  let roster = null;
  return events.flatMap((event) => {
    if (event.type === "term") {
      return [{ ...event, kind: event.leader === null ? "election" : "leader", text: election(event, name) }];
    }
    if (event.detail) {
      const heard = HEARD[event.type];
      return [{ ...event, kind: event.type, text: heard ? `${name(event.member)} ${heard}` : event.detail }];
    }
    if (event.type !== "roster") {
      return [];
    }
    const changes = roster === null ? [`The members are ${everybody(event, name)}`] : changed(roster, event, name);
    roster = event;
    return changes.length ? [{ ...event, kind: "roster", text: `${changes.join(". ")}.` }] : [];
  });
}

function everybody({ voters, learners, replicas }, name) {
  return [...voters, ...learners, ...replicas]
    .map(name)
    .sort((a, b) => a.localeCompare(b, "en", { numeric: true }))
    .join(", ");
}

function election({ term, leader }, name) {
  return leader === null ? `Term ${term} has no leader yet.` : `${name(leader)} is the leader in term ${term}.`;
}

function changed(former, latter, name) {
  const before = roles(former);
  const after = roles(latter);
  const changes = [];
  for (const [id, role] of after) {
    if (before.get(id) !== role) {
      changes.push(`${name(id)} ${{ voters: "is now a voter", learners: "is joining", replicas: "is now a read replica" }[role]}`);
    }
  }
  for (const id of before.keys()) {
    if (!after.has(id)) {
      changes.push(`${name(id)} is no longer a member`);
    }
  }
  return changes;
}

function roles(roster) {
  return new Map(["voters", "learners", "replicas"].flatMap((role) => roster[role].map((id) => [id, role])));
}
