// Derives display values from one member's entry in a status.

import { brief, span } from "./format.js";

const VOTES = new Set(["leader", "voter"]);

/** A member that lags by more entries than this is shown as behind. */
const IN_STEP = 10_000;

/** Labels for the states in which a member responds but cannot be relied on to acknowledge entries. */
const IMPAIRED = new Map([
  ["disk-full", "disk full"],
  ["stalled", "stalled"],
  ["repairing", "repairing"],
]);

export function votes(member) {
  return VOTES.has(member.role);
}

export function answers(member) {
  return member.state !== "unreachable";
}

export function acknowledges(member) {
  return answers(member) && !IMPAIRED.has(member.state);
}

/** Returns the fraction of the leader's log that the member has, from 0 to 1; 1 if it is unknown. */
export function share({ matchIndex, lag }) {
  return matchIndex === null || lag === null || matchIndex + lag === 0 ? 1 : matchIndex / (matchIndex + lag);
}

/** Returns a short label for the member's state. */
export function condition(member, { leader }) {
  if (!answers(member)) {
    return member.lastContactMs === null ? "unresponsive" : `no reply for ${span(member.lastContactMs)}`;
  }
  if (IMPAIRED.has(member.state)) {
    return IMPAIRED.get(member.state);
  }
  if (["halted", "stuck", "replaying"].includes(member.state)) {
    return member.state;
  }
  if (member.role === "leader") {
    return "leading";
  }
  if (member.state === "unknown") {
    return "unknown";
  }
  if (leader === null) {
    return "no leader";
  }
  if (member.role === "learner") {
    return `joining, ${Math.floor(share(member) * 100)} %`;
  }
  if (member.lag > IN_STEP) {
    return `${brief(member.lag)} behind`;
  }
  if (member.witness) {
    return "witnessing";
  }
  return votes(member) ? "following" : "read-only";
}

/** A follower names its leader until the next election. If it cannot commit, the page must not show that one as leading. */
export function withoutLostLeader(status) {
  if (status === null || status.canCommit || !status.members.some((member) => member.role === "leader" && member.state === "unknown")) {
    return status;
  }
  return { ...status, leader: null, members: status.members.map((member) => (member.role === "leader" ? { ...member, role: "voter" } : member)) };
}

/** Sorts members by address, so that their order does not change with the leader. */
export function inOrder(members) {
  return [...members].sort((a, b) => a.address.localeCompare(b.address, "en", { numeric: true }));
}

/** Returns whether the member that served this status is a witness. */
export function isFromWitness(status) {
  return status.members.some((member) => member.id === status.self && member.witness);
}
