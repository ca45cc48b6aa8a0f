// Charts, drawn with uPlot (https://github.com/leeoniya/uPlot). A separate script defines `window.uPlot`, so the rest of
// the page does not wait for it to load.

import { el, keep, say, set } from "./dom.js";

const HEIGHT = 150;
const SHORTEST = 60; // the minimum time range of a chart, in seconds
const TOGETHER = "all charts";

/** The allowed intervals between ticks on the y-axis. */
export const DECIMAL = Array.from({ length: 13 }, (_, i) => [1, 2, 5].map((step) => step * 10 ** i)).flat();
export const BINARY = Array.from({ length: 45 }, (_, i) => 2 ** i);

/** A chart whose legend shows the values under the pointer, or else the latest values. */
export class Chart {
  #legend;
  #plot;
  #format;
  #steps;
  #lines = [];
  #chart = null;
  #marks = [];

  /** @param {(figure: number | null) => string} format formats a value */
  constructor(figure, format, steps = DECIMAL) {
    this.#legend = figure.querySelector(".legend");
    this.#plot = figure.querySelector(".plot");
    this.#format = format;
    this.#steps = steps;
    new ResizeObserver(() => this.#chart?.setSize(this.#size())).observe(this.#plot);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.#chart?.redraw());
  }

  /**
   * @param {{name: string, label: string, colour: number}[]} lines
   * @param {number[]} marks the times of leader changes
   */
  show(series, lines, marks) {
    this.#marks = marks;
    const table = series.table(lines.map((line) => line.name));
    if (table[0].length === 0 || !window.uPlot) {
      return;
    }
    const same = lines.map((line) => line.name).join() === this.#lines.map((line) => line.name).join();
    this.#lines = lines;
    if (this.#chart && same) {
      this.#chart.setData(table);
    } else {
      this.#chart?.destroy();
      this.#chart = new window.uPlot(this.#options(lines), table, this.#plot);
    }
    this.#tell();
  }

  #size() {
    return { width: this.#plot.clientWidth, height: HEIGHT };
  }

  #options(lines) {
    const axis = { stroke: () => colour("--quiet"), grid: { stroke: () => colour("--hair"), width: 1 }, ticks: { show: false }, font: "11px system-ui, sans-serif" };
    return {
      ...this.#size(),
      padding: [8, 16, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false }, sync: { key: TOGETHER }, points: { size: 6 } },
      scales: {
        x: { range: ({ data: [times] }) => [Math.min(times[0], times.at(-1) - SHORTEST), times.at(-1)] },
        y: { range: (u, min, max) => [0, Math.max(max, 1) * 1.1] },
      },
      axes: [
        { ...axis, grid: { show: false }, size: 24, space: 70, values: (u, times) => times.map(ago(u.scales.x.max)), splits: (u, axis, min, max) => steps(min, max) },
        { ...axis, size: 56, space: 34, incrs: this.#steps, values: (u, figures) => figures.map((figure) => this.#format(figure)) },
      ],
      series: [{}, ...lines.map((line) => ({
          stroke: () => lineColour(line),
          fill: () => (lines.length === 1 ? `${lineColour(line)}22` : null),
          width: 1.5,
          points: { show: false },
        }))],
      hooks: { setCursor: [() => this.#tell()], drawAxes: [(u) => this.#drawMarks(u)] },
    };
  }

  #tell() {
    const { data, cursor } = this.#chart ?? {};
    if (!data) {
      return;
    }
    const at = cursor.idx ?? data[0].length - 1;
    keep(
      this.#legend,
      this.#lines,
      (line) => line.name,
      () => el("li", {}, el("i"), el("span"), el("b")),
      (item, line) => {
        const [swatch, label, figure] = item.children;
        set(swatch, "hidden", this.#lines.length === 1);
        swatch.style.background = `var(--line-${line.colour})`;
        say(label, line.label);
        say(figure, this.#format(data[this.#lines.indexOf(line) + 1][at] ?? null));
      },
    );
  }

  #drawMarks(u) {
    const { ctx, bbox } = u;
    ctx.save();
    ctx.strokeStyle = colour("--gold");
    ctx.setLineDash([2 * devicePixelRatio, 3 * devicePixelRatio]);
    ctx.lineWidth = devicePixelRatio;
    for (const time of this.#marks) {
      const x = Math.round(u.valToPos(time, "x", true));
      if (x > bbox.left) {
        ctx.beginPath();
        ctx.moveTo(x, bbox.top);
        ctx.lineTo(x, bbox.top + bbox.height);
        ctx.stroke();
      }
    }
    ctx.restore();
  }
}

/** Returns the ticks of the time axis: one per minute, or one every 20 seconds for a short range. */
function steps(min, max) {
  const step = max - min > 150 ? 60 : 20;
  return Array.from({ length: Math.floor((max - min) / step) + 1 }, (_, i) => max - i * step).reverse();
}

function ago(now) {
  return (time) => {
    const seconds = Math.round(now - time);
    return seconds === 0 ? "now" : seconds % 60 === 0 ? `−${seconds / 60} min` : `−${seconds} s`;
  };
}

function lineColour(line) {
  return colour(`--line-${line.colour}`);
}

function colour(name) {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}
