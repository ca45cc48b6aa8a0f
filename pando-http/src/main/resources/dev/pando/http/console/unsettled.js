// The commands whose outcome the user has not seen, with their request keys. They are kept until the tab is closed, so
// that running one again, even after a reload, repeats its key.

import { BASE } from "./api.js";

const ITEM = `pando-commands:${BASE}`;

/** A command is OPEN while it runs or its outcome is unknown, and APPLIED if it took effect after its dialog closed. */
export const State = Object.freeze({ OPEN: "open", APPLIED: "applied" });

/**
 * @typedef {object} Command
 * @property {string} service
 * @property {string} name
 * @property {string} json the request, without optional white space
 * @property {string} key
 * @property {number} startedAt in milliseconds since the epoch
 * @property {number} attempts how often it was sent
 * @property {string} [state] absent until it is sent
 */

/** @returns {Command[]} oldest first */
export function unsettledOf(service) {
  return all().filter((command) => command.service === service);
}

/** Returns what is stored of the command with the same key, or undefined. */
export function find({ key }) {
  return all().find((command) => command.key === key);
}

/** Stores a command in place of any earlier one with the same request. */
export function remember(command) {
  save([...all().filter((other) => !isSameRequest(other, command)), command]);
}

export function forget({ key }) {
  save(all().filter((command) => command.key !== key));
}

export function isSameRequest(one, other) {
  return one.service === other.service && one.name === other.name && one.json === other.json;
}

function all() {
  return JSON.parse(sessionStorage.getItem(ITEM)) ?? [];
}

function save(commands) {
  sessionStorage.setItem(ITEM, JSON.stringify(commands));
}
