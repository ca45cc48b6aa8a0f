// The entry point of a host's overview: polls the host every two seconds and updates the page.

import { hideIfDenied, policyTroubles, showCaller } from "./access.js";
import { UNAUTHORIZED, access, fleetStatus, hostStatus } from "./api.js";
import { inWords } from "./dialogs.js";
import { say, set } from "./dom.js";
import { hostsOf, showFleet } from "./fleet.js";
import { count, counted, span } from "./format.js";
import { GroupList } from "./groups.js";
import { every } from "./pulse.js";
import { signIn } from "./signin.js";
import { printable } from "./text.js";
import { Verdict } from "./verdict.js";

const PERIOD_MS = 2_000;

/** The titles of the troubles that only an operator's decision ends, by kind. */
const DECISIONS = {
  "recovery-conflict": () => "A copy of this fleet's data is in use beside its original",
  "fleet-is-copy": () => "This fleet is a copy of another",
  "second-rebuild": () => "The fleet was rebuilt twice",
  "host-fenced": (n) => `${counted(n, "host is", "hosts are")} fenced`,
  "group-conflict": (n) => `${counted(n, "name belongs", "names belong")} to several clusters`,
  "group-lost": (n) => `${counted(n, "group is", "groups are")} lost`,
};

const $ = (id) => document.getElementById(id);

const verdict = new Verdict($("verdict"));
const groups = new GroupList($("groups"));
let answeredAt = null;

const refresh = every(PERIOD_MS, async () => {
  let found;
  try {
    const fleet = await fleetStatus();
    const status = await hostStatus();
    await groups.refresh();
    answeredAt = Date.now();
    found = [...troubles(status, fleet), ...policyTroubles(status, fleet.hosts)];
    hideIfDenied(null);
    showCaller(status);
    show(status, found);
    showFleet(status, fleet);
    set(document.body, "data-silent", false);
  } catch (problem) {
    found = [unanswered(problem)];
    hideIfDenied(problem);
    verdict.show(found, "");
    set(document.body, "data-silent", true);
  }
  document.title = `${found.length ? "⚠ " : ""}Pando ${location.host}`;
});

const unauthorized = signIn($("token"), "host", refresh);

function show(status, found) {
  const { total, leading } = status.groups;
  if (total === 0) {
    verdict.show(found, "Create groups with pando groups create, or move some here with pando groups rebalance.", "This host has no groups");
  } else {
    verdict.show(found, `It has ${counted(total, "group", "groups")}, and leads ${count(leading)}.`, "This host's groups are healthy");
  }
  for (const fact of document.querySelectorAll("[data-fact]")) {
    say(fact, count(status.groups[fact.dataset.fact]));
  }
  say($("seen-by"), `host ${status.address}`);
  set($("read-only"), "hidden", !access.readOnly);
}

/** Describes the problems of the host and its fleet, most severe first. */
function troubles(status, fleet) {
  const { total, failed, inTrouble } = status.groups;
  const unavailable = fleet.listing?.unavailable ?? 0;
  const lost = hostsOf(status, fleet)
    .filter((host) => host.condition === "unreachable" && !(host.drained && !host.replicas))
    .map((host) => host.address);
  const cause = {
    detail: lost.length ? `Unreachable: ${lost.join(", ")}.` : "The list below gives each cause.",
    remedy: lost.length ? "Restart each such host, or check its network. If it is permanently lost, run pando groups drain." : "",
  };
  const found = [
    ...decisions(fleet.listing),
    unavailable > 0 && {
      level: "bad",
      title: `${counted(unavailable, "group", "groups")} cannot serve`,
      detail: cause.detail,
      remedy: "Bring back a majority of each group's replicas. If they are permanently lost, run pando recover or restore a backup.",
    },
    failed > 0 && {
      level: "bad",
      title: `${counted(failed, "replica has", "replicas have")} failed`,
      detail: "The list below gives each cause. The other groups keep running.",
      remedy: "Fix the cause, then run pando groups resume. If the data is lost, run pando groups replace.",
    },
    fleet.problem !== "" && {
      level: "warning",
      title: fleet.id === null ? "This host is waiting for its fleet" : fleet.controller === null ? "The fleet has no controller" : "The fleet cannot create groups",
      detail: fleet.problem,
      remedy: "Reads and writes of existing groups do not depend on this.",
    },
    inTrouble > failed && {
      level: "warning",
      title: `${count(inTrouble)} of ${counted(total, "group", "groups")} ${inTrouble === 1 ? "is" : "are"} in trouble`,
      ...cause,
    },
    lost.length > 0 && { level: "warning", title: `${counted(lost.length, "host is", "hosts are")} unreachable`, ...cause },
  ].filter(Boolean);
  return found.length > 0 ? found : otherTroubles(fleet.listing);
}

/** Describes a trouble that only the fleet's listing shows, such as a group's failed read replica on another host. */
function otherTroubles(listing) {
  const trouble = listing?.troubles?.find((each) => !each.notice);
  if (trouble === undefined) {
    return [];
  }
  const title = trouble.group ? `Group ${printable(trouble.group)} is in trouble` : "The fleet is in trouble";
  return [{ level: "warning", title, detail: printable(trouble.description), remedy: "Choose one of the remedies below." }];
}

function decisions(listing) {
  return Object.entries(listing?.troubleCounts ?? {})
    .filter(([kind]) => kind in DECISIONS)
    .map(([kind, number]) => ({
      level: "bad",
      title: DECISIONS[kind](number),
      detail: listing.troubles.find((trouble) => trouble.kind === kind).description,
      remedy: "Choose one of the remedies below.",
    }));
}

/** Describes the problem when the host did not respond or returned an error. */
function unanswered(problem) {
  if (problem.status === UNAUTHORIZED) {
    return unauthorized(problem);
  }
  const since = answeredAt === null ? "" : ` The data shown is ${span(Date.now() - answeredAt)} old.`;
  return {
    level: "bad",
    title: problem.status === 0 ? "This host is not responding" : problem.title,
    detail: `${problem.status === 0 ? "The host is not running, or is unreachable from this browser." : inWords(problem)}${since}`,
    remedy: "Its groups may still be working. Open another host's console.",
  };
}
