// Modal dialogs. They use the native dialog element, which traps the focus and closes on Escape.

import { el, say, set } from "./dom.js";
import { printableLines } from "./text.js";

/** Matches advice for a program, which names a field of the response in backticks. */
const NAMES_A_FIELD = /`[a-z][A-Za-z]*`/;

/**
 * Asks for confirmation, then runs an operation. The dialog closes on success and shows the error on failure.
 *
 * @param {{title: string, text: string[], request?: string, warning?: string, verb: string, danger?: boolean,
 *     act: (isWatched: () => boolean) => Promise<void>}} order `isWatched` returns whether the dialog is still open
 */
export function confirmOrder({ title, text, request, warning = "", verb, danger = false, act }) {
  const trouble = el("p", { class: "trouble", role: "alert" });
  const progress = el("p", { class: "quiet", role: "status" });
  const cancel = el("button", { type: "button", click: () => dialog.close() }, "Cancel");
  const go = el("button", { type: "submit", class: danger ? "danger" : "primary" }, verb);
  const showRunning = (isRunning) => {
    set(go, "aria-disabled", isRunning && "true"); // unlike "disabled", this keeps the focus
    say(progress, isRunning ? "Running … Closing this dialog does not stop it." : "");
  };
  const submit = async (event) => {
    event.preventDefault();
    if (go.hasAttribute("aria-disabled")) {
      return;
    }
    showRunning(true);
    say(cancel, "Close");
    say(trouble, "");
    try {
      await act(() => dialog.open);
      dialog.close();
    } catch (problem) {
      say(trouble, inWords(problem));
      showRunning(false);
    }
  };
  const content = [
    ...text.map((each) => el("p", {}, each)),
    request === undefined ? null : el("pre", { class: "request", tabindex: 0, role: "group", "aria-label": "Request" }, printableLines(request)),
    el("p", { class: "warning" }, warning),
  ];
  const dialog = open(title, el("form", { submit }, ...content, progress, trouble, el("div", { class: "buttons" }, cancel, go)));
  (danger ? cancel : go).focus();
}

/** Formats a failed request for display. */
export function inWords(problem) {
  const clauses = (problem.whatToDo ?? "").split(/(?<=[.;]) /);
  const advice = clauses.filter((clause) => !NAMES_A_FIELD.test(clause)).join(" ").replace(/;$/, ".");
  const doubt = problem.mayHaveTakenEffect ? "The operation may still have taken effect. Check before you retry." : "";
  return [problem.message, advice, doubt].filter(Boolean).join(" ");
}

/** Shows elements in a wide dialog. */
export function showContent(title, ...content) {
  const close = el("button", { type: "button", click: () => dialog.close() }, "Close");
  const dialog = open(title, ...content, el("div", { class: "buttons" }, close));
  dialog.classList.add("wide");
}

/**
 * Shows a shell command for the user to copy, and a field on which the command depends.
 *
 * @param {{title: string, label: string, initial: string, selected: number, text: string, warning: string,
 *     command: (typed: string) => string, preparation: (typed: string) => string, note: string}} content `selected`
 *     is the length of the placeholder at the start of `initial`, which typing replaces
 */
export function showCommand({ title, label, initial, selected, text, command, preparation, warning, note }) {
  const input = el("input", { type: "text", value: initial, autocomplete: "off", autocapitalize: "none", spellcheck: "false" });
  const first = el("p");
  const code = el("code", { tabindex: 0 });
  const update = () => {
    // One element per word, so that lines break between words rather than at their hyphens.
    code.replaceChildren(...command(input.value).split(/( )/).map((word) => (word === " " ? word : el("span", {}, word))));
    say(first, preparation(input.value));
    say(copy, "Copy");
  };
  const copy = el("button", { type: "button", class: "primary" }, "Copy");
  copy.addEventListener("click", async () => {
    getSelection().selectAllChildren(code);
    try {
      await navigator.clipboard.writeText(command(input.value));
      say(copy, "Copied");
    } catch {
      say(copy, "Selected: press Ctrl+C"); // browsers allow clipboard access only on loopback or over TLS
    }
  });
  const close = el("button", { type: "button", click: () => dialog.close() }, "Close");
  const dialog = open(
    title,
    warning ? el("p", { class: "trouble" }, warning) : "",
    el("label", {}, label, input),
    first,
    el("p", {}, text),
    el("pre", {}, code),
    el("p", { class: "quiet" }, note),
    el("div", { class: "buttons" }, close, copy),
  );
  input.addEventListener("input", update);
  update();
  input.setSelectionRange(0, selected);
  (selected > 0 ? input : copy).focus();
}

/** Prompts for the token and passes it to `given`, which is not called if the user cancels. `rejection` may be empty. */
export function askToken(reason, rejection, given) {
  const input = el("input", { type: "password", name: "token", autocomplete: "current-password", required: true, "aria-label": "Token", spellcheck: "false" });
  const submit = (event) => {
    event.preventDefault();
    dialog.close();
    given(input.value.trim());
  };
  const later = el("button", { type: "button", click: () => dialog.close() }, "Cancel");
  const trouble = el("p", { class: "trouble", role: "alert" }, rejection);
  const form = el("form", { submit }, trouble, el("p", {}, reason), input, el("div", { class: "buttons" }, later, el("button", { type: "submit", class: "primary" }, "Use token")));
  const dialog = open("Enter the HTTP token", form);
  input.focus();
}

function open(title, ...content) {
  const heading = el("h2", { id: "dialog-title" }, title);
  const dialog = el("dialog", { "aria-labelledby": "dialog-title", close: () => dialog.remove() }, heading, ...content);
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}
