/** Compares the two results of a measurement, and says whether they show a gain. */

/** The words for each of the two measurements. */
export const WIKI = { subject: "the service", rows: ["plain", "service"], units: "threads", work: "calls" };
export const NOTARY = {
  subject: "the rewritten notary",
  rows: ["original", "rewritten"],
  units: "notary processes",
  work: "commands",
};

/** A smaller ratio is within the variation between runs. */
const LEAST_GAIN = 1.1;
/** Under the demo's load, the original fills one core and the rewrite at least two, unless something withholds them. */
const LEAST_CORES = { original: 0.85, rewritten: 1.6 };

/** @param cores The number of cores on which this process may run. */
export function renderComparison(original, rewritten, cores, { subject, rows, units, work }) {
  const ratio = rateOf(rewritten) / rateOf(original);
  return [
    row("", units, "cores used", work, "seconds", `${work} per second`),
    runRow(rows[0], original),
    runRow(rows[1], rewritten),
    "",
    `By the wall clock, ${subject} completed ${ratio.toFixed(2)} times as many ${work} per second.`,
    ...findCaveat(original, rewritten, ratio, cores),
  ].join("\n");
}

function findCaveat(original, rewritten, ratio, cores) {
  if (cores < 2) return ["No gain is possible here: only one core is available."];
  const wasStarved = coresUsed(original) < LEAST_CORES.original || coresUsed(rewritten) < LEAST_CORES.rewritten;
  if (wasStarved) {
    return [
      "That ratio proves no gain: the runs did not get two free cores, because of a CPU quota or",
      "other programs. Run the demo again where two cores are idle.",
    ];
  }
  if (ratio > rewritten.partitions)
    return ["That exceeds the number of partitions, so the machine's speed varied between the runs."];
  if (ratio >= LEAST_GAIN) return [];
  return ["No gain was measured. The cores may be threads of one physical core, or shared with other guests."];
}

/** Includes the clients, which compete for the same cores. */
function coresUsed({ cpuSeconds, seconds }) {
  return cpuSeconds / seconds;
}

function rateOf({ commands, seconds }) {
  return commands / seconds;
}

function runRow(name, run) {
  const { partitions, commands, seconds } = run;
  const figures = [coresUsed(run).toFixed(1), commands, seconds.toFixed(1), Math.round(rateOf(run))];
  return row(name, partitions, ...figures);
}

const WIDTHS = [19, 13, 11, 10, 22];

function row(name, ...cells) {
  return name.padEnd(9) + cells.map((cell, i) => String(cell).padStart(WIDTHS[i])).join("");
}
