/** Makes a scenario of a run that the verifier has caught: who sent what to whom, and what was found there. */
import type { Scenario, ScenarioStep } from "../../plugin/diagnostics/scenario.ts";
import type { Lifeline, Panel, Row } from "../../tools/verify/counterexample/diagram/diagram.ts";
import type { Diagram, Problem } from "../../tools/verify/index.ts";

export function tellRun({ rewritten, original }: Diagram, { kind }: Problem): Scenario {
  const names = namesOf(rewritten.lifelines);
  const nameOf = (lifeline: number): string => names[lifeline] ?? "";
  const coordinator = rewritten.lifelines.findIndex(({ instance: part }) => part === "coordinator");
  const steps = untilItIsWrong(rewritten).flatMap((row): readonly ScenarioStep[] => {
    const from = row.text.endsWith(HERE_TOO) && coordinator >= 0 ? coordinator : row.arrow?.lifeline;
    const isOwn = from === undefined || from === row.at;
    const notes = [...(isOwn ? [startOf(row)] : []), ...diagnosticsOf(row)];
    return [
      ...(isOwn ? [] : [{ from: nameOf(from), to: nameOf(row.at), message: messageOf(row) }]),
      ...(notes.length === 0 ? [] : [{ at: nameOf(row.at), notes }]),
    ];
  });
  // A timer that finds nothing to do may do so many times.
  const told = steps.filter((step, i) => !("at" in step) || JSON.stringify(step) !== JSON.stringify(steps[i - 1]));
  const present = new Set(told.flatMap((step) => ("at" in step ? [step.at] : [step.from, step.to])));
  return {
    participants: names.filter((name) => present.has(name)),
    steps: told,
    outcome: outcomeOf(kind, rewritten, original),
  };
}

const HERE_TOO = ", here too";

/** `bank, spending`, and `office, partition 1` where all parts of a node are partitions of one component. */
function namesOf(lifelines: readonly Lifeline[]): readonly string[] {
  return lifelines.map(({ node, instance: part }) => {
    if (part === undefined) return node;
    const [component = "", partition] = part.split(".");
    if (partition === undefined) return `${node}, ${component}`;
    const others = lifelines.filter((one) => one.node === node).map((one) => one.instance?.split(".")[0]);
    const isOnly = others.every((other) => other === component || other === "coordinator");
    return `${node}, ${isOnly ? "partition" : component} ${partition}`;
  });
}

/**
 * Without what clients do before a message of theirs arrives, what partitions say to each other before they run something
 * together, and what happens when it has gone wrong already.
 */
function untilItIsWrong({ rows }: Panel): readonly Row[] {
  const last = rows.findLastIndex(({ mark }) => mark !== undefined);
  return rows.filter((row, i) => {
    if (row.arrow === undefined && row.text.startsWith("sends ")) return false;
    if (row.text.includes(", so that all partitions run ")) return false;
    return i <= last || (row.arrow?.row !== undefined && rows[row.arrow.row]?.mark !== undefined);
  });
}

function messageOf({ text, full, lost }: Row): string {
  const begun = /^[^:]*: (?:timer )?([\w$]+)/.exec(full[0] ?? "")?.[1];
  const message = text.endsWith(", forwarded") ? `the rest of ${begun ?? text}` : brief(text);
  return lost ? `${message}, which never arrives` : message;
}

/** What happens without a message. */
function startOf({ text }: Row): string {
  return brief(text).replace(/^.* crashed, and comes back$/, "crashes, and comes back");
}

function brief(text: string): string {
  return text
    .replace(/^receives /, "")
    .replace(/, (here too|at rest)$/, "")
    .replaceAll("({})", "()");
}

/** What was read and written, as far as it says something: the collections around single values do not. */
function diagnosticsOf({ full }: Row): readonly string[] {
  const accesses = full.flatMap((line) => {
    const [, verb, cell, value] = /^(reads|sets) (.+?)(?::| to) (.*)$/.exec(line) ?? [];
    if (cell === undefined || value === undefined || cell.startsWith("timer ")) return [];
    const isRead = verb === "reads";
    const isSaying = !(isRead ? /^an? (?:[A-Z]|record|object|list)/ : /^an? [A-Z]/).test(value);
    return isSaying ? [{ isRead, cell, value }] : [];
  });
  const listed = accesses.flatMap(({ cell }) => (cell.endsWith(".order") ? [cell.slice(0, -".order".length)] : []));
  const seen = new Set<string>();
  return accesses.flatMap(({ isRead, cell, value }) => {
    if (seen.has(cell) && isRead) return [];
    seen.add(cell);
    if (listed.some((field) => cell.startsWith(`${field}[`) || cell === `${field}.size`)) return [];
    if (!isRead) return [`sets ${cell} to ${value}`];
    if (!cell.endsWith(".order")) return [`${cell} is ${value}`];
    const field = cell.slice(0, -".order".length);
    return [value === "[]" ? `${field} is empty` : `${field} has ${value.slice(1, -1)}`];
  });
}

function outcomeOf(kind: Problem["kind"], rewritten: Panel, original: Panel): string {
  const detailIn = ({ rows }: Panel): string | undefined =>
    rows.flatMap(({ details }) => details.map(({ text }) => text))[0]?.replaceAll("({})", "()");
  const [here, there] = [detailIn(rewritten), detailIn(original)];
  if (kind === "cycle")
    return "As it is written, the protocol does not come to this, whatever the order of these messages.";
  if (kind === "durability")
    return "The answer has left, and the record that it rests on may not be on stable storage yet: a crash now, and it is forgotten.";
  if (there === undefined || there === "sends nothing of the kind") {
    return `As it is written, the protocol ${here === undefined ? "does not do this" : here.replace(/^sends /, "does not send ")}.`;
  }
  const [, cell, value] = /^reads (.*?): (.*)$/.exec(there) ?? [];
  return cell === undefined
    ? `As it is written, the protocol ${there}.`
    : `As it is written, ${cell} would be ${value ?? ""} here.`;
}
