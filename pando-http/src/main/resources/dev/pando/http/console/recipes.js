// The views of locks and elections, queues, dead letters and counters.

import { listing } from "./api.js";
import { say, set } from "./dom.js";
import { count } from "./format.js";
import { Listing } from "./listing.js";
import { printable } from "./payload.js";
import { lockTablesOf, mapsOf, pick } from "./picker.js";
import { Value } from "./value.js";

const PAGE = 20;
const SHOWN_WAITERS = 5;
const SHOWN_CHARACTERS = 200;

const $ = (id) => document.getElementById(id);
const clipped = (text) => (text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text);
const words = (title, text) => ({ title, text: (row) => clipped(text(row)) });
const number = (title, text) => ({ title, text, isNumber: true });
const NAME = words("Name", (row) => row.name);

let status = null;
let lockTable = null;
let selectedQueue = null;

const locks = new Listing($("locks"), {
  noun: "locks",
  key: "name",
  empty: "No held lock was found.",
  load: (after) => listing("locks", "locks", { locks: lockTable, prefix: $("lock-prefix").value, after, limit: PAGE }),
  columns: [
    NAME,
    words("Holder", (lock) => lock.holder.owner),
    words("Next in line", ({ waiters, waiting }) => waiters.slice(0, SHOWN_WAITERS).join(", ") + (waiting > SHOWN_WAITERS ? ", …" : "") || "–"),
    number("Waiting", (lock) => count(lock.waiting)),
    number("Fencing token", (lock) => String(lock.holder.token)),
  ],
});
$("lock-prefix").addEventListener("input", () => locks.restart(status));
$("lock-table").addEventListener("change", () => showRecipes(status));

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
  load: (after) => listing(`queues/${encodeURIComponent(selectedQueue)}/dead-letters`, "items", { after, limit: PAGE }),
  columns: [
    words("Item", (item) => new Value({ value: item.payload, valueBase64: item.payloadBase64 }).preview() || "(empty)"),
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

function toggleDeadLetters(queue) {
  selectedQueue = selectedQueue === queue ? null : queue;
  set($("dead-letters"), "hidden", selectedQueue === null);
  if (selectedQueue !== null) {
    say($("dead-letters").querySelector("h2 bdi"), printable(queue));
    deadLetters.restart(status);
  }
}

export const servesRecipes = (own) => Boolean(mapsOf(own).length || lockTablesOf(own).length || own.queues?.length || own.counters?.length || own.services?.length);

const readableNames = () => JSON.stringify([lockTable, status?.queues, status?.counters]);

/** Updates the views of the recipes that the member serves, and hides the others. */
export function showRecipes(own) {
  const earlier = readableNames();
  status = own;
  lockTable = pick($("lock-table"), lockTablesOf(own));
  const hasChanged = readableNames() !== earlier; // rights can change while the log does not grow
  for (const [id, view, isServed] of [
    ["locks", locks, lockTable !== null],
    ["queues", queues, own.queues?.length],
    ["dead-letters", deadLetters, own.queues?.includes(selectedQueue)],
    ["counters", counters, own.counters?.length],
  ]) {
    set($(id), "hidden", !isServed);
    if (isServed && hasChanged) {
      view.restart(own);
    } else if (isServed) {
      view.advance(own);
    }
  }
}
