// The form that runs a service's query or command. It offers only those that the caller's role allows.

import { runQuery } from "./api.js";
import { confirmCommand, describeOpen } from "./command.js";
import { inWords } from "./dialogs.js";
import { el, keep, say, set, setValue, submitOnControlEnter } from "./dom.js";
import { pick } from "./picker.js";
import * as place from "./place.js";
import { printable, printableLines } from "./text.js";
import { State, forget, unsettledOf } from "./unsettled.js";
import { indented } from "./value.js";

const MAX_ROWS = 16;

/** Removes this form from the place. */
export const NO_CALL = { call: null, request: null };

export class CallForm {
  #section;
  #choice;
  #editor;
  #result;
  #afterCommand;
  #service = null;
  #selected = null;
  #latestQuery = null; // identifies the query whose result the form waits for

  /** @param {() => void} afterCommand called when a command may have changed the data */
  constructor(section, afterCommand) {
    this.#section = section;
    this.#choice = section.querySelector("select");
    this.#editor = section.querySelector("textarea");
    this.#result = section.querySelector("output");
    this.#afterCommand = afterCommand;
    this.#choice.addEventListener("change", () => place.go(section, { call: this.#choice.value, request: null }));
    this.#editor.addEventListener("input", () => place.amend(section, { call: this.#selected.name, request: this.#editor.value }));
    submitOnControlEnter(this.#editor.form);
    this.#editor.form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#submit();
    });
  }

  /** Offers the requests of a service, or hides the form for null. */
  offer(service) {
    if (service?.name !== this.#service) {
      this.#service = service?.name;
      this.#selected = null;
    }
    const allowed = (service?.requests ?? []).filter((request) => request.callable);
    const requests = [...allowed.filter(({ kind }) => kind === "query"), ...allowed.filter(({ kind }) => kind !== "query")];
    const name = pick(this.#choice, requests.map((request) => request.name), place.get("call"));
    set(this.#choice, "hidden", false);
    set(this.#section, "hidden", name === null);
    if (name === null) {
      return;
    }
    if (name !== this.#selected?.name) {
      this.#select(requests.find((request) => request.name === name));
    }
    const typed = name === place.get("call") ? place.get("request") : null;
    setValue(this.#editor, typed ?? indented(this.#selected.example));
    this.#showOpenCommands();
    place.reveal(this.#section);
  }

  #select(request) {
    this.#selected = request;
    this.#editor.rows = Math.min(MAX_ROWS, indented(request.example).split("\n").length + 1);
    say(this.#editor.form.querySelector("button"), request.kind === "query" ? "Run query" : "Run command …");
    this.#show("", null);
  }

  #submit() {
    const request = { service: this.#service, name: this.#selected.name, json: this.#editor.value };
    if (this.#selected.kind === "query") {
      this.#query(request);
      return;
    }
    confirmCommand(request, {
      started: () => {
        this.#show("Running …", null);
        this.#showOpenCommands();
      },
      ended: (outcome, isLate) => {
        this.#showOutcome(outcome, isLate ? `The command “${request.name}” has ended after you closed its dialog.\n` : "");
        this.#showOpenCommands();
        this.#afterCommand();
      },
    });
  }

  async #query(request) {
    this.#show("Running …", null);
    this.#latestQuery = request;
    const outcome = await runQuery(request).then((text) => ({ text }), (problem) => ({ problem }));
    if (this.#latestQuery === request) {
      this.#showOutcome(outcome, "");
    }
  }

  #showOutcome({ text, problem }, preface) {
    if (problem) {
      this.#show(preface + describe(problem), "trouble");
    } else {
      this.#show(preface + (indented(text) || "Done."), null);
    }
  }

  #show(text, style) {
    this.#latestQuery = null;
    set(this.#result, "class", style);
    say(this.#result, printableLines(text));
  }

  #showOpenCommands() {
    const open = unsettledOf(this.#service).filter((command) => command.state === State.OPEN);
    keep(this.#section.querySelector("ul"), open, (command) => command.key, (command) => this.#createNotice(command), () => {});
  }

  #createNotice(command) {
    const dismiss = () => {
      forget(command);
      this.#showOpenCommands();
    };
    const button = el("button", { type: "button", title: "The same request then counts as a new command", click: dismiss }, "Forget");
    return el("li", {}, el("p", { class: "warning" }, describeOpen(command), " ", el("code", {}, printable(command.json))), button);
  }
}

/** A declared error has a name and fields besides its message. */
function describe(problem) {
  if (problem.error === undefined) {
    return inWords(problem);
  }
  const fields = JSON.stringify(problem.fields);
  const message = problem.detail === problem.error ? "" : `: ${problem.detail}`;
  return `${problem.error}${message}${fields === "{}" ? "" : `\n${indented(fields)}`}`;
}
