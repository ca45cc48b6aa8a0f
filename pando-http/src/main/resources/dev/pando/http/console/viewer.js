// The expanded view of one value in the key browser, with a choice of the forms that suit the value.

import { el, keep, say, set } from "./dom.js";

let viewers = 0; // gives each group of radio buttons its own name

/** @returns {{element: Element, show: (value: import("./value.js").Value) => void}} */
export function valueView() {
  const name = `value-form-${viewers++}`;
  const choice = el("div", { class: "choice", role: "radiogroup", "aria-label": "Show the value as" });
  const content = el("pre", { tabindex: 0, role: "group", "aria-label": "Value" });
  const note = el("p", { class: "quiet" });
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
    const { text, whole } = value.as(form);
    set(content, "data-form", form);
    say(content, text);
    say(note, [value.expires && "This key has a time to live.", !whole && "Only the start is shown; pando get prints the whole value."].filter(Boolean).join(" "));
  };

  choice.addEventListener("change", (event) => {
    chosen = event.target.value;
    show(current);
  });
  return { element: el("div", { class: "viewer" }, content, el("div", { class: "forms" }, choice, note)), show };
}
