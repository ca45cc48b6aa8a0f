// The views of locks and elections, queues, dead letters and counters.

import { listing } from "./api.js";
import { binaryContent, textContent } from "./cell.js";
import { say, set } from "./dom.js";
import { count } from "./format.js";
import { Listing } from "./listing.js";
import { lockTablesOf, mapsOf, pick } from "./picker.js";
import * as place from "./place.js";
import { printable } from "./text.js";

const PAGE = 20;
const SHOWN_WAITERS = 5;

const $ = (id) => document.getElementById(id);
const words = (title, text) => ({ title, content: (row) => textContent(text(row)) });
const number = (title, text) => ({ ...words(title, text), isNumber: true });
const NAME = words("Name", (row) => row.name);

let status = null;

const locks = new Listing($("locks"), {
  noun: "locks",
  key: "name",
  empty: "No held lock was found.",
  load: ({ table, prefix }, after) => listing("locks", "locks", { locks: table, prefix, after, limit: PAGE }),
  columns: [
    NAME,
    words("Holder", (lock) => lock.holder.owner),
    words("Next in line", ({ waiters, waiting }) => waiters.slice(0, SHOWN_WAITERS).join(", ") + (waiting > SHOWN_WAITERS ? ", …" : "") || "–"),
    number("Waiting", (lock) => count(lock.waiting)),
    number("Fencing token", (lock) => String(lock.holder.token)),
  ],
});
place.bindFilter($("lock-prefix"), "locks", "locks-page");
$("lock-table").addEventListener("change", () => place.go($("locks"), { "lock-table": $("lock-table").value, "locks-page": null }));

const queues = new Listing($("queues"), {
  noun: "queues",
  key: "name",
  empty: "No queue is served.",
  load: () => listing("queues", "queues"),
  columns: [
    NAME,
    number("Ready", (queue) => count(queue.ready)),
    number("Taken", (queue) => count(queue.taken)),
    number("Delayed", (queue) => count(queue.delayed)),
    number("Delivery limit", (queue) => (queue.deliveryLimit ? count(queue.deliveryLimit) : "none")),
    { ...number("Dead letters", (queue) => count(queue.deadLetters)), select: toggleDeadLetters },
  ],
});

const deadLetters = new Listing($("dead-letters"), {
  noun: "dead letters",
  key: "id",
  empty: "This queue has no dead letters.",
  load: (queue, after) => listing(`queues/${encodeURIComponent(queue)}/dead-letters`, "items", { after, limit: PAGE }),
  columns: [
    { title: "Item", content: (item) => (item.payload === undefined ? binaryContent(item.payloadBase64) : textContent(item.payload)) },
    number("Deliveries", (item) => count(item.takes)),
    number("Id", (item) => String(item.id)),
  ],
});

const counters = new Listing($("counters"), {
  noun: "counters",
  key: "name",
  empty: "No counter is served.",
  load: () => listing("counters", "counters"),
  columns: [NAME, number("Value", (counter) => count(BigInt(counter.valueText)))],
});

place.watch(() => {
  if (status !== null) {
    showRecipes(status);
  }
});

function toggleDeadLetters(queue) {
  place.go($("queues"), { "dead-letters": place.get("dead-letters") === queue ? null : queue, "dead-letters-page": null });
}

export const servesRecipes = (own) => Boolean(mapsOf(own).length || lockTablesOf(own).length || own.queues?.length || own.counters?.length || own.services?.length);

/** Updates the views of the recipes that the member serves, and hides the others. */
export function showRecipes(own) {
  status = own;
  const table = pick($("lock-table"), lockTablesOf(own), place.get("lock-table"));
  const queue = own.queues?.find((name) => name === place.get("dead-letters")) ?? null;
  const readable = (names) => (names?.length ? names : null); // rights can change while the log does not grow
  say($("dead-letters").querySelector("h2 bdi"), printable(queue ?? ""));
  for (const [id, view, subject] of [
    ["locks", locks, table === null ? null : { table, prefix: place.get("locks") ?? "" }],
    ["queues", queues, readable(own.queues)],
    ["dead-letters", deadLetters, queue],
    ["counters", counters, readable(own.counters)],
  ]) {
    set($(id), "hidden", subject === null);
    view.advance(own, subject);
  }
}
