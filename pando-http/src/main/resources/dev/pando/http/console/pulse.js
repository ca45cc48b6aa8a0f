// Runs periodic tasks. Runs of a task never overlap, and they pause while the tab is hidden.

/** Runs the task now and then once per period. Returns a function that triggers a run immediately. */
export function every(periodMs, task) {
  let timer = 0;
  let running = false;
  const beat = async () => {
    clearTimeout(timer);
    if (running || document.hidden) {
      return;
    }
    running = true;
    const due = performance.now() + periodMs;
    try {
      await task();
    } finally {
      running = false;
      timer = setTimeout(beat, Math.max(0, due - performance.now()));
    }
  };
  document.addEventListener("visibilitychange", beat);
  beat();
  return beat;
}
