// Confirms and runs a service's command. No command is applied twice without a warning.

import { runCommand } from "./api.js";
import { confirmOrder } from "./dialogs.js";
import { printable } from "./text.js";
import { State, find, forget, isSameRequest, remember, unsettledOf } from "./unsettled.js";
import { compacted } from "./value.js";

/** The problems with which the service itself has decided on a command. Others say nothing about earlier attempts. */
const DECISIONS = /\/(declared-error|rejected|handler-failed|invalid-request|key-reused)$/;

/**
 * @param {{service: string, name: string, json: string}} request
 * @param {{started: () => void, ended: (outcome: {text?: string, problem?: Error}, isLate: boolean) => void}} observer
 *     called for each attempt. An outcome is late if the user has closed the dialog.
 */
export function confirmCommand({ service, name, json }, observer) {
  const fresh = { service, name, json: compacted(json), key: crypto.getRandomValues(new BigUint64Array(2)).join("-"), startedAt: Date.now(), attempts: 0 };
  const unsettled = unsettledOf(service);
  const same = unsettled.find((other) => isSameRequest(other, fresh));
  const similar = unsettled.findLast((other) => other.name === name && other.state === State.OPEN);
  const isRetry = same?.state === State.OPEN;
  confirmOrder({
    title: `Run the command ${printable(name)}?`,
    text: [`It may change the data of ${printable(service)} on all members.`],
    request: json,
    warning: same ? warningOfSame(same) : similar && `${describeOpen(similar)} This request differs, so both may take effect.`,
    verb: isRetry ? "Retry command" : "Run command",
    danger: true,
    act: (isWatched) => attempt(isRetry ? same : fresh, isWatched, observer),
  });
}

/** Describes a command that runs or has an unknown outcome. */
export function describeOpen(command) {
  return `The command “${printable(command.name)}” from ${timeOf(command)} still runs, or its outcome is unknown.`;
}

function warningOfSame(command) {
  if (command.state === State.APPLIED) {
    return `The same command from ${timeOf(command)} took effect after you closed its dialog. This applies it a second time.`;
  }
  return `${describeOpen(command)} A retry repeats its request key, so it takes effect once while the service keeps that key: by default, for an hour.`;
}

function timeOf({ startedAt }) {
  return new Date(startedAt).toLocaleString("en-GB", { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit", second: "2-digit" });
}

async function attempt(command, isWatched, observer) {
  const attempts = (find(command)?.attempts ?? command.attempts) + 1;
  remember({ ...command, attempts, state: State.OPEN });
  observer.started();
  const outcome = await runCommand(command).then((text) => ({ text }), (problem) => ({ problem }));
  const { problem } = outcome;
  const stored = find(command); // undefined if another attempt has settled the command
  const isDecided = !problem || DECISIONS.test(problem.type);
  const wasNeverAccepted = stored?.attempts === 1 && problem?.mayHaveTakenEffect === false;
  if (stored && !problem && !isWatched()) {
    remember({ ...stored, state: State.APPLIED });
  } else if (isDecided || wasNeverAccepted) {
    forget(command);
  }
  if (stored || isWatched()) {
    observer.ended(outcome, !isWatched());
  }
  if (!isDecided && !wasNeverAccepted) {
    throw new Error(`${problem.message} The command may have taken effect. Retry it in this dialog, which cannot apply it twice.`);
  }
}
