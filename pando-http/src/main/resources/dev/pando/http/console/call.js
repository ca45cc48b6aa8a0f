// The form that runs a service's query or command. It offers only those that the caller's role allows.

import { call, parseExactly } from "./api.js";
import { confirmOrder, inWords } from "./dialogs.js";
import { say, set, submitOnControlEnter } from "./dom.js";
import { printable, printableLines } from "./payload.js";
import { pick } from "./picker.js";

const SHOWN_CHARACTERS = 100_000;
const MAX_ROWS = 16;
const CONFIRMED_CHARACTERS = 1_000;

export class CallForm {
  #section;
  #choice;
  #form;
  #result;
  #service = null;
  #requests = [];
  #selected = null;
  #latest = null; // identifies the call whose result the form waits for

  constructor(section) {
    this.#section = section;
    this.#choice = section.querySelector("select");
    this.#form = section.querySelector("form");
    this.#result = section.querySelector("output");
    this.#choice.addEventListener("change", () => this.#select());
    submitOnControlEnter(this.#form);
    this.#form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#submit();
    });
  }

  /** Offers the requests of a service, or hides the form for null. */
  offer(service) {
    const name = service?.name ?? null;
    if (name !== this.#service) {
      this.#service = name;
      this.#selected = null;
    }
    const allowed = (service?.requests ?? []).filter((request) => request.callable);
    this.#requests = [...allowed.filter(({ kind }) => kind === "query"), ...allowed.filter(({ kind }) => kind !== "query")];
    set(this.#section, "hidden", allowed.length === 0);
    this.#select();
  }

  /** Keeps what the user has typed while the same request is selected. */
  #select() {
    const name = pick(this.#choice, this.#requests.map((request) => request.name));
    set(this.#choice, "hidden", false);
    if (name === null || name === this.#selected?.name) {
      return;
    }
    this.#selected = this.#requests.find((request) => request.name === name);
    this.#latest = null;
    const editor = this.#form.elements.json;
    editor.value = indented(this.#selected.example);
    editor.rows = Math.min(MAX_ROWS, editor.value.split("\n").length + 1);
    say(this.#form.querySelector("button"), this.#selected.kind === "query" ? "Run query" : "Run command …");
    this.#show("", false);
  }

  #submit() {
    const request = this.#selected;
    const service = this.#service;
    const json = this.#form.elements.json.value;
    if (request.kind === "query") {
      this.#run(service, request, json);
      return;
    }
    const key = crypto.getRandomValues(new BigUint64Array(2)).join("-"); // lets the dialog repeat the command safely
    confirmOrder({
      title: `Run the command ${printable(request.name)}?`,
      text: [`It may change the data of ${printable(service)} on all members.`, printable(shortened(json.replace(/\n\s*/g, " "), CONFIRMED_CHARACTERS))],
      verb: "Run command",
      danger: true,
      act: async () => {
        const problem = await this.#run(service, request, json, key);
        if (problem?.mayHaveTakenEffect) {
          throw Object.assign(problem, { whatToDo: "Run it again in this dialog, which cannot apply it twice.", mayHaveTakenEffect: false });
        }
      },
    });
  }

  /** Shows the call's outcome, and returns its problem if it has one. */
  async #run(service, request, json, key) {
    const latest = {};
    this.#latest = latest;
    this.#show("Running …", false);
    set(this.#section, "aria-busy", "true");
    const { text, problem } = await call(service, request, json, key).then((text) => ({ text }), (problem) => ({ problem }));
    if (this.#latest === latest) {
      this.#show(problem ? inWords(problem) : indented(text) || "Done.", Boolean(problem));
    }
    return problem;
  }

  #show(text, isTrouble) {
    set(this.#section, "aria-busy", null);
    set(this.#result, "class", isTrouble ? "trouble" : null);
    say(this.#result, printableLines(shortened(text, SHOWN_CHARACTERS)));
  }
}

/** Leaves the text as it is in a browser that would round its numbers. */
function indented(json) {
  return json && JSON.rawJSON ? JSON.stringify(parseExactly(json), null, 2) : json;
}

function shortened(text, limit) {
  return text.length > limit ? `${text.slice(0, limit)}…` : text;
}
