// Decides which admin operations are unavailable, and why. Each function returns the reason, or null if available.

import { answers, votes } from "./member.js";
import { majority, votersAfter } from "./quorum.js";

/** Returns why no member can be changed at all. */
export function whyNoActions(status, { lacksAdmin, readOnly, responding }) {
  if (!responding) {
    return "Actions are unavailable until this member responds.";
  }
  if (lacksAdmin) {
    return "Actions need the role admin on all state machines.";
  }
  if (readOnly) {
    return "Actions are unavailable with a read-only token.";
  }
  return status.leader === null ? "Actions are unavailable without a leader." : null;
}

export function whyNoTransfer(member) {
  if (member.role === "leader") {
    return "This member is already the leader.";
  }
  if (member.witness) {
    return "A witness leads only when no full member can.";
  }
  if (!votes(member)) {
    return "Only a voter can become the leader.";
  }
  return answers(member) ? null : "An unresponsive member cannot become the leader.";
}

/** Returns why a voter cannot be demoted, or another member promoted. */
export function whyNoVoteChange(member, members) {
  if (votes(member)) {
    return member.witness ? "A witness cannot become a read replica." : whyNoRemoval(member, members);
  }
  if (member.role === "learner") {
    return "A learner becomes a voter by itself once it has caught up.";
  }
  return answers(member) ? null : "An unresponsive member cannot become a voter.";
}

export function whyNoRemoval(member, members) {
  if (!votes(member)) {
    return null;
  }
  const remaining = votersAfter(members, { lost: member.id });
  if (remaining.length === 0) {
    return "This member is the only voter.";
  }
  if (remaining.every((voter) => voter.witness)) {
    return "This member is the last full voter.";
  }
  return remaining.filter(answers).length < majority(remaining.length) ? "Too few of the other voters respond to form a quorum without this one." : null;
}
