// Describes the cluster's problems and their remedies, most severe first.

import { group } from "./api.js";
import { counted, span } from "./format.js";
import { answers, votes } from "./member.js";
import { majority } from "./quorum.js";
import { printable } from "./text.js";

/** How long a failure event is reported as a problem. */
const RECENT_MS = 10 * 60_000;

/** A voter that lags by more entries than this is reported as slow. */
const FAR_BEHIND = 100_000;

/**
 * @param {object} status the leader's status, or else that of the member that serves the page
 * @param {object} own the local status of the member that serves the page
 * @param {Map<string, string>} called the members' display names, by id
 * @param {object[]} events the events recorded by the member that serves the page
 * @returns {{level: "bad" | "warning", title: string, detail: string, remedy: string}[]}
 */
export function troubles(status, own, called, events) {
  const ongoing = failures(status, own, called);
  return [
    ...noQuorum(status, called),
    ...leadingWitness(status, called),
    ...alarms(status, own),
    ...halted(new Map([[status.leader ?? own.self, status.machines], [own.self, own.machines]]), called),
    ...haltedElsewhere(status, own, called),
    ...silent(status, called),
    ...impaired(status, called),
    ...ongoing,
    ...failed(events).filter((event) => !ongoing.some((failure) => failure.detail === printable(event.detail))),
    ...slow(status, called),
  ];
}

/** Describes which member leads and how many voter failures the cluster tolerates. */
export function summary(status, called) {
  const voters = status.members.filter(votes).length;
  const leader = status.leader === null ? "There is no leader" : `${called.get(status.leader) ?? "A member"} is the leader`;
  return `${leader} in term ${status.term}. ${bears(voters, status.spareVoters)}${archived(status.vitals?.archive)}`;
}

/** Describes the archive's lag, after a space. Empty if the cluster has no archive. */
function archived(archive) {
  if ((archive?.lagMs ?? null) === null) {
    return "";
  }
  return archive.lagMs === 0 ? " The archive is up to date." : ` The archive is ${span(archive.lagMs)} behind.`;
}

function leadingWitness(status, called) {
  return status.members
    .filter((member) => member.witness && member.id === status.leader)
    .map((member) => ({
      level: "bad",
      title: "A witness leads, so commands wait",
      detail: `${called.get(member.id)} transfers leadership once a full member has caught up.`,
      remedy: "If this persists, check that a full member is running and can reach the witness.",
    }));
}

function bears(voters, spare) {
  if (voters === 1) {
    return "There is only one voter. Add two more to tolerate a failure.";
  }
  if (spare > 0) {
    return `Any ${spare === 1 ? "one" : spare} of the ${voters} voters can fail.`;
  }
  return voters < 3
    ? `The ${voters} voters cannot tolerate a failure. That takes at least three voters.`
    : "No voter can be spared until the others have caught up.";
}

function noQuorum(status, called) {
  if (status.canCommit) {
    return [];
  }
  const voters = status.members.filter(votes);
  const lost = voters.filter((voter) => !answers(voter));
  const isQuorumThere = lost.length <= voters.length - majority(voters.length);
  if (status.leader !== null && isQuorumThere) {
    return [
      {
        level: "bad",
        title: "Appends are blocked",
        detail: status.obstacle,
        remedy: "Free space on the members' disks, or reduce their I/O load. Appends then resume automatically.",
      },
    ];
  }
  if (isQuorumThere) {
    return [
      {
        level: "bad",
        title: "No leader: appends are blocked",
        detail: status.obstacle || "The members are electing a leader. This takes a second or two if a majority is running.",
        remedy: `If this persists, check that ${majority(voters.length)} of the ${voters.length} voters are running and can reach each other: ${list(voters, called)}.`,
      },
    ];
  }
  return [
    {
      level: "bad",
      title: "No quorum: appends are blocked",
      detail: `${majority(voters.length)} of the ${voters.length} voters must respond.${lost.length ? ` Unresponsive: ${list(lost, called)}.` : ""}`,
      remedy: `Restart them with their data.${group === null ? " Only if they are permanently lost, create a new cluster from a surviving member with pando recover." : ""}`,
    },
  ];
}

/** @param {Map<string, object>} machines the state machine status, by member id */
function halted(machines, called) {
  return [...machines].flatMap(([id, all]) => {
    // A member of an older version reports one halt, without details.
    const each = all?.details?.length ? all.details : [all];
    return each
      .filter((machine) => machine?.haltedIndex)
      .map((machine) => ({
        level: "bad",
        title: `${machine.name ? `State machine '${printable(machine.name)}'` : "A state machine"} has halted on ${called.get(id) ?? "a member"}`,
        detail: `At entry ${machine.haltedIndex}: ${printable(machine.trouble)}`,
        remedy: haltRemedy(machine),
      }));
  });
}

function haltRemedy(machine) {
  if (machine.skipCommand) {
    return `Restart the member with an application version that can apply this entry. If all members halt at this entry, you can skip it instead: ${machine.skipCommand}`;
  }
  if (machine.remedy === "postpone-deadline") {
    return "Restart the member with an application version that can handle the deadline. If all members halt at this entry, pando postpone-deadline gains time for that.";
  }
  if (machine.remedy === "replace-state") {
    return "Remove the cause, and run the alarm's command.";
  }
  if (machine.remedy?.startsWith("await-snapshot")) {
    return "The member resumes by itself once it has copied a healthy leader's snapshot, or has the disk space to rebuild its state.";
  }
  return "Remove the cause, and restart the member.";
}

/** By kind of alarm: its title, and what to do before running its command. */
const ALARM_TEXTS = {
  outvoted: ["a member has diverged", "Remove the cause"],
  disputed: ["the members' results differ", "Remove the cause, choose the member whose state is wrong"],
  recovery_conflict: ["an old and a recovered cluster both run", "Decide which cluster continues"],
};

/** A leader of an older version reports no alarms, so the member that serves the page adds its own. */
function alarms(status, own) {
  return (status.alarms?.length ? status.alarms : (own.alarms ?? [])).map((alarm) => {
    const [title, preparation] = ALARM_TEXTS[alarm.kind];
    return {
      level: "bad",
      title: `Alarm: ${title}`,
      detail: printable(alarm.message),
      remedy: `${preparation}, and run: ${printable(alarm.command)}`,
    };
  });
}

/** By kind of ongoing failure: its severity and its remedy. */
const FAILURE_TEXTS = {
  snapshot: ["warning", "Remove the cause before the disk fills. The next successful snapshot ends this warning."],
  projection: ["bad", "Remove the cause, and restart the projection or the application."],
  migration: ["warning", "Deploy a corrected release, or correct the data and transfer the leadership."],
  deadline: ["warning", "Correct the deadline's handler or its data. The next successful retry ends this warning."],
  archive: ["warning", "Check the archive's location and the member's credentials. The next successful attempt ends this warning."],
};

const OTHER_FAILURE = ["warning", "Remove the cause that the message names."];

/** The member that serves the page knows its own failures, even if the leader runs an older version. */
function failures(status, own, called) {
  const ofOthers = (status.failures ?? []).filter((failure) => failure.member !== own.self);
  const ofSelf = (own.failures ?? []).filter((failure) => failure.member === own.self);
  return [...ofSelf, ...ofOthers].map((failure) => {
    const [level, remedy] = FAILURE_TEXTS[failure.kind] ?? OTHER_FAILURE;
    return {
      level,
      title: `${/^[aeiou]/.test(failure.kind) ? "An" : "A"} ${failure.kind} has failed on ${called.get(failure.member)}`,
      detail: printable(failure.message),
      remedy,
    };
  });
}

/** Reports the members whose halt the leader knows of, but whose details only their own consoles have. */
function haltedElsewhere(status, own, called) {
  return status.members
    .filter((member) => member.state === "halted" && member.id !== own.self && member.id !== status.leader)
    .map((member) => ({
      level: "bad",
      title: `A state machine has halted on ${called.get(member.id)}`,
      detail: "The member still stores entries, but cannot serve that state machine.",
      remedy: "Open that member's console or log output for the entry and the reason.",
    }));
}

const IMPAIRMENTS = new Map([
  ["disk-full", ["has a full disk", "Free space on its disk. It then catches up automatically."]],
  ["stalled", ["is storing no entries", "Check its disk and its network."]],
  ["stuck", ["has stuck state machines", "Its log names the call that blocks, the store that stalls, or the table that its release cannot use."]],
  ["repairing", ["is repairing its data", "Keep the other members running until the repair is complete."]],
]);

function impaired(status, called) {
  return status.members
    .filter((member) => IMPAIRMENTS.has(member.state))
    .map((member) => {
      const [problem, remedy] = IMPAIRMENTS.get(member.state);
      return { level: "warning", title: `${called.get(member.id)} ${problem}`, detail: leftToLose(status), remedy };
    });
}

function silent(status, called) {
  if (!status.canCommit) {
    return [];
  }
  return status.members
    .filter((member) => !answers(member))
    .map((member) => {
      const name = called.get(member.id);
      const since = member.lastContactMs === null ? "" : ` for ${span(member.lastContactMs)}`;
      return {
        level: "warning",
        title: `${name} is unresponsive`,
        detail: `The member has not responded${since}. The other members are still working. ${leftToLose(status)}`,
        remedy: "Restart it with its data, or check its network. If it is permanently lost, remove it.",
      };
    });
}

function leftToLose(status) {
  const spare = status.spareVoters;
  return spare === 0 ? "If one more voter fails, appends will be blocked." : `${counted(spare, "more voter", "more voters")} can fail.`;
}

const FAILURES = new Map([
  ["failure", "This member reported a failure"],
  ["slow-disk", "The disk of this member is slow"],
  ["full-disk", "The disk of this member is or was full"],
]);

/** Reports the member's latest failure event, such as a full disk, if it is recent. */
function failed(events) {
  const latest = events.findLast((event) => FAILURES.has(event.type));
  if (latest === undefined || Date.now() - Date.parse(latest.at) > RECENT_MS) {
    return [];
  }
  return [
    {
      level: "warning",
      title: FAILURES.get(latest.type),
      detail: latest.detail,
      remedy: "See the member's log output for details. Check the disk and its free space.",
    },
  ];
}

function slow(status, called) {
  return status.members
    .filter((member) => votes(member) && answers(member) && member.lag > FAR_BEHIND)
    .map((member) => ({
      level: "warning",
      title: `${called.get(member.id)} is far behind`,
      detail: `${counted(member.lag, "entry", "entries")} behind the leader: its disk or its network is slower than the others'.`,
      remedy: "The member catches up automatically if it can. Check its host for other load.",
    }));
}

function list(members, called) {
  return members.map((member) => called.get(member.id)).join(", ");
}
