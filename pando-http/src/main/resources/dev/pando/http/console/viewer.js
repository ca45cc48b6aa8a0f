// The expanded view of one value, with a choice of the forms that suit the value.

import { el, keep, say, set } from "./dom.js";

const SHOWN = 65_536; // characters of text, or bytes of a hex dump, until the user asks for all

let viewers = 0; // gives each group of radio buttons its own name

/** @returns {{element: Element, show: (value: import("./value.js").Value) => void, showAll: () => void}} */
export function valueView() {
  const name = `value-form-${viewers++}`;
  const choice = el("div", { class: "choice", role: "radiogroup", "aria-label": "Show the value as" });
  const content = el("pre", { tabindex: 0, role: "group", "aria-label": "Value" });
  const note = el("p", { class: "quiet" });
  const all = el("button", { type: "button" }, "Show all");
  let limit = SHOWN;
  let current = null;
  let chosen = null;

  const show = (value) => {
    current = value;
    const form = value.forms.includes(chosen) ? chosen : value.forms[0];
    keep(
      choice,
      value.forms,
      (each) => each,
      (each) => el("label", {}, el("input", { type: "radio", name, value: each }), el("span", {}, each)),
      (label, each) => (label.firstElementChild.checked = each === form),
    );
    set(choice, "hidden", value.forms.length === 1);
    const { text, whole } = value.as(form, limit);
    set(content, "data-form", form);
    say(content, text);
    say(note, [value.expires && "This key has a time to live.", !whole && "Only the start is shown."].filter(Boolean).join(" "));
    set(all, "hidden", whole);
  };

  const showAll = () => {
    limit = Infinity;
    show(current);
  };

  all.addEventListener("click", () => {
    content.focus();
    showAll();
  });
  choice.addEventListener("change", (event) => {
    chosen = event.target.value;
    show(current);
  });
  return { element: el("div", { class: "viewer" }, content, el("div", { class: "forms" }, choice, note, all)), show, showAll };
}
