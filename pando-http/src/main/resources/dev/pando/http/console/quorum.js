// Predicts how a membership change affects the quorum. This is only advice: the leader makes its own check, and rejects a
// change that would lose the quorum.

import { acknowledges, votes } from "./member.js";

export function majority(voters) {
  return Math.floor(voters / 2) + 1;
}

/** Returns the voters after one member is removed or demoted (`lost`), or promoted (`won`). */
export function votersAfter(members, { lost = null, won = null }) {
  return members.filter((member) => (votes(member) && member.id !== lost) || member.id === won);
}

/** Describes how many voters there will be after the change, and how many of them can fail. */
export function consequence(members, change) {
  const before = members.filter(votes).length;
  const after = votersAfter(members, change);
  const answering = after.filter(acknowledges).length;
  const needed = majority(after.length);
  const count = after.length === before ? `There are ${before} voters, as before` : `The number of voters changes from ${before} to ${after.length}`;
  if (after.length === 0) {
    return { safe: false, text: "No voter would be left, so the cluster rejects this change." };
  }
  if (answering < needed) {
    return {
      safe: false,
      text: `${count}. A quorum needs ${needed} to respond, but ${answering === 1 ? "only 1 does" : `only ${answering} do`}, so appends would be blocked.`,
    };
  }
  const spare = answering - needed;
  return {
    safe: spare > 0,
    text: `${count}. ${spare === 0 ? "The cluster then cannot tolerate another voter failure" : `Any ${spare === 1 ? "one" : spare} of the responding voters can then fail`}.`,
  };
}
