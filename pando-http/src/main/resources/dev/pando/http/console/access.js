// Shows who the user is and which access policy applies. The server enforces the policy; the page only follows it.

import { UNAUTHORIZED } from "./api.js";
import { say, set } from "./dom.js";
import { printable } from "./text.js";

const FORBIDDEN = 403;

/** Returns whether the user has a role on the whole group. */
export const hasRole = (status, role) => status.caller?.roles.includes(role) ?? true;

export const hasPolicy = (status) => (status.access?.mode ?? "off") !== "off";

export function showCaller(status) {
  const label = document.getElementById("caller");
  set(label, "hidden", !hasPolicy(status));
  if (hasPolicy(status)) {
    say(label, `${printable(status.caller.principal)} · policy ${describe(status.access)}`);
  }
}

/** Hides what earlier responses have shown, while the server rejects the credential. */
export function hideIfDenied(problem) {
  set(document.body, "data-denied", [UNAUTHORIZED, FORBIDDEN].includes(problem?.status));
}

/** @param servers the members or hosts, each with its `address` and, if known, its `access` */
export function policyTroubles(own, servers) {
  const known = servers.filter((server) => server.access);
  const problem = [own, ...known].find((server) => server.access?.problem)?.access.problem;
  const denied = own.access?.certificateProblem;
  return [
    denied && {
      level: "warning",
      title: "A server's certificate is denied",
      detail: printable(denied),
      remedy: "Test the access file and the certificate with pando access check.",
    },
    problem && {
      level: "warning",
      title: "An access file was rejected",
      detail: printable(problem),
      remedy: "The previous policy stays in use. Correct the file before that server restarts.",
    },
    new Set(known.map((server) => describe(server.access))).size > 1 && {
      level: "warning",
      title: "The access policies differ",
      detail: `${known.map((server) => `${server.address}: ${describe(server.access)}`).join(", ")}.`,
      remedy: "Copy the same access file to every server.",
    },
  ].filter(Boolean);
}

const describe = ({ mode, hash }) => (hash ? `${hash} (${mode})` : mode);
