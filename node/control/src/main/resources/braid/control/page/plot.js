// The past of a guest or NIC, for as long as there is data: out above the line, in below it, failovers across both.

const SAMPLE_MS = 5000;
const LEAST_SAMPLES = 12; // one minute
const LEAST = 10; // kbit/s; less is a flat line
const SVG = "http://www.w3.org/2000/svg";

export function element(name, attributes = {}, text = "") {
  const made = document.createElementNS(SVG, name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
  if (text) made.textContent = text;
  return made;
}

// Bits per second with three digits.
export function rate(bits) {
  if (bits < 1000) return "0";
  const step = Math.min(3, Math.floor(Math.log10(bits) / 3));
  const value = bits / 1000 ** step;
  const digits = value < 10 ? 2 : value < 100 ? 1 : 0;
  return `${value.toFixed(digits)} ${["", "kbit/s", "Mbit/s", "Gbit/s"][step]}`;
}

// Draws it, and returns its peak and its span in words. past: {out, in}, kbit/s every 5 s, the newest last. failovers: [{time, says}], time in ms.
export function plot(svg, past, failovers, now) {
  const width = Math.max(60, svg.clientWidth);
  const height = 28;
  // One scale for both; the direction with more gets more of the height.
  const peaks = [past.out, past.in].map((values) => Math.max(LEAST / 2, ...values));
  const scale = (height - 6) / (peaks[0] + peaks[1]);
  const middle = Math.round(3 + peaks[0] * scale);
  const samples = Math.max(LEAST_SAMPLES, past.out.length);
  const span = `${Math.round((samples * SAMPLE_MS) / 60e3)} min`;
  const area = (values, side) => {
    const left = (i) => Math.floor(((samples - values.length + i) * width) / samples);
    const tops = new Array(width).fill(0);
    // A pixel shows the highest of its samples, and a sample may be many pixels wide.
    values.forEach((value, i) => {
      for (let x = left(i); x < Math.max(left(i) + 1, left(i + 1)); x++) tops[x] = Math.max(tops[x], value);
    });
    const line = tops.map((top, x) => `L${x} ${(middle - side * top * scale).toFixed(1)}`);
    return `M${left(0)} ${middle}${line.slice(left(0)).join("")}L${width} ${middle}Z`;
  };
  const marks = failovers
    .map((each) => ({ ...each, x: width * (1 - (now - each.time) / (samples * SAMPLE_MS)) }))
    .filter((each) => each.x >= 0)
    .map((each) => {
      const x = Math.min(width - 4, Math.max(4, each.x)).toFixed(1);
      const mark = element("path", { class: "failover", d: `M${x} 5L${x - 3} 0h6zV${height}` });
      mark.append(element("title", {}, each.says));
      return mark;
    });
  svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
  const peak = (values) => rate(1000 * Math.max(0, ...values));
  svg.setAttribute(
    "aria-label",
    `last ${span}: at most ${peak(past.out)} out and ${peak(past.in)} in, ${marks.length} failovers`,
  );
  svg.replaceChildren(
    element("path", { class: "axis", d: `M0 ${middle}H${width}` }),
    element("path", { class: "out", d: area(past.out, 1) }),
    element("path", { class: "in", d: area(past.in, -1) }),
    ...marks,
  );
  return `peak ${peak([...past.out, ...past.in])} in ${span}`;
}
