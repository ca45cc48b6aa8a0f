// What can be said of one member, as it stands in a status.

import { brief, span } from "./format.js";

const VOTES = new Set(["leader", "voter"]);

/** More entries behind than this, and a member is not in step. */
const IN_STEP = 10_000;

export function votes(member) {
  return VOTES.has(member.role);
}

export function answers(member) {
  return member.state !== "unreachable";
}

/** How much of the leader's log it has, from 0 to 1; all of it where that is not known. */
export function share({ matchIndex, lag }) {
  return matchIndex === null || lag === null || matchIndex + lag === 0 ? 1 : matchIndex / (matchIndex + lag);
}

/** How it is doing, in a word or two. */
export function condition(member) {
  if (!answers(member)) {
    return member.lastContactMs === null ? "unresponsive" : `no reply for ${span(member.lastContactMs)}`;
  }
  if (member.role === "leader") {
    return "leading";
  }
  if (member.state === "unknown") {
    return "unknown";
  }
  if (member.role === "learner") {
    return `joining, ${Math.floor(share(member) * 100)} %`;
  }
  if (member.lag > IN_STEP) {
    return `${brief(member.lag)} behind`;
  }
  return votes(member) ? "following" : "read-only";
}

/** By address, so that everybody keeps their place while leaders come and go. */
export function inOrder(members) {
  return [...members].sort((a, b) => a.address.localeCompare(b.address, "en", { numeric: true }));
}
