// Creates and updates DOM elements. Cluster data is always inserted as text, never as markup.

const SVG = "http://www.w3.org/2000/svg";

/** Creates an HTML element. Children are elements or text. */
export function el(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

/** Creates an SVG element. */
export function svg(tag, attributes = {}, ...children) {
  return fill(document.createElementNS(SVG, tag), attributes, children);
}

function fill(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") {
      node.addEventListener(name, value);
    } else {
      set(node, name, value);
    }
  }
  node.append(...children.filter((child) => child !== null));
  return node;
}

/** Sets an attribute, or removes it for null, false or undefined. Skips an unchanged value to avoid a layout. */
export function set(node, name, value) {
  if (value === null || value === false || value === undefined) {
    node.removeAttribute(name);
  } else if (node.getAttribute(name) !== String(value)) {
    node.setAttribute(name, value === true ? "" : value);
  }
}

/** Sets the text only if it changed, so that screen readers do not announce it again. */
export function say(node, text) {
  if (node.textContent !== text) {
    node.textContent = text;
  }
}

/** Sets a control's value only if it changed, so that the caret and an open list stay as they are. */
export function setValue(control, value) {
  if (control.value !== value) {
    control.value = value;
  }
}

/** Makes Ctrl+Enter, or Cmd+Enter, submit a form from its text area. */
export function submitOnControlEnter(form) {
  form.addEventListener("keydown", (event) => {
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      form.requestSubmit();
    }
  });
}

/**
 * Reconciles a node's children with the items, by key and in order. Existing children are updated in place, which
 * preserves focus, selection and transitions.
 */
export function keep(parent, items, keyOf, create, update) {
  const focused = document.activeElement;
  const keys = items.map((item) => String(keyOf(item)));
  const former = new Map([...parent.children].map((child) => [child.dataset.key, child]));
  former.forEach((child, key) => keys.includes(key) || child.remove()); // remove first, so that the remaining children need not move
  let place = parent.firstElementChild;
  items.forEach((item, i) => {
    const child = former.get(keys[i]) ?? create(item);
    child.dataset.key = keys[i];
    update(child, item);
    if (child === place) {
      place = place.nextElementSibling;
    } else {
      parent.insertBefore(child, place);
    }
  });
  restoreFocus(focused, parent);
}

/** Gives the focus back to an element that was moved. If it was removed, the section around `parent` takes the focus. */
export function restoreFocus(focused, parent) {
  if (focused === document.activeElement) {
    return;
  }
  const heir = focused.isConnected ? focused : parent.closest("section");
  if (heir?.tabIndex < 0) {
    set(heir, "tabindex", -1);
  }
  heir?.focus({ preventScroll: true });
}
