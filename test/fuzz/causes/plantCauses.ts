/** `npm run test:nightly -- causes`: see HELP. */
import { parseArgs } from "node:util";
import { renderDiagnostics } from "../../../plugin/diagnostics/render.ts";
import { Random } from "../generate/random.ts";
import { KINDS, type Kind } from "./blockers.ts";
import { plant, type Outcome, type Refused } from "./plant.ts";
import { listSubjects, openSubject, subjectsWithin } from "./subjects.ts";

/** The goal is 95 %, which docs/internals/evidence.md reports as missed. A share below this one is a regression. */
const FLOOR = 0.8;

const HELP = `Plants blockers in accepted protocols, one at a time, and checks that the first error shows the planted line.

  npm run test:nightly -- causes --count 50 --seed 7 [folder...]

  --count <n>      refusals to collect of each kind (default: 50)
  --seconds <n>    time after which no further protocol is opened (default: 1200)
  --kind <kind>    only ${KINDS.join(", ")}; may be repeated
  --seed <n>       seed of the first blocker; later ones use consecutive seeds (default: random)
  --replay <id>    plant the blocker that a miss names, and print its errors; may be repeated
  --verbose        print the first error of each miss in full
  --help           print this help

A folder is a protocol, or holds several. The default is samples, bench and test/fixtures, of which the last is the fastest.

Exit code: 0 if ${String(FLOOR * 100)} % of the first errors mark the line or have it as an end of their path, 1 if fewer do, 2 after a usage error.
`;

/** A protocol is opened once for this many blockers of each kind. */
const PER_SUBJECT = 2;

type Trial = { readonly kind: Kind; readonly outcome: Outcome };

function main(): number {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      count: { type: "string", default: "50" },
      seconds: { type: "string", default: "1200" },
      kind: { type: "string", multiple: true, default: [...KINDS] },
      seed: { type: "string", default: String(Date.now() % 1_000_000) },
      replay: { type: "string", multiple: true, default: [] },
      verbose: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  const [count, seconds, first] = [Number(values.count), Number(values.seconds), Number(values.seed)];
  const kinds = KINDS.filter((kind) => values.kind.includes(kind));
  if (values.help || ![count, seconds, first].every(Number.isSafeInteger) || kinds.length !== values.kind.length) {
    print(HELP);
    return values.help ? 0 : 2;
  }
  if (values.replay.length > 0) return Math.max(...values.replay.map(replay));
  print(`seed ${String(first)}`);
  const groups = positionals.length > 0 ? positionals.map(subjectsWithin) : listSubjects();
  const trials: Trial[] = [];
  const isOpen = (kind: Kind): boolean => refusalsOf(trials, [kind]).length < count;
  const until = performance.now() + seconds * 1000;
  for (let start = first; kinds.some(isOpen) && performance.now() < until; start += PER_SUBJECT) {
    const random = new Random(-start);
    const folder = random.pick(random.pick(groups));
    const subject = openSubject(folder);
    if (subject === undefined) print(`skipped: ${folder} is not accepted in memory`);
    for (let seed = start; subject !== undefined && seed < start + PER_SUBJECT; seed++)
      for (const kind of kinds.filter(isOpen)) {
        const outcome = plant(subject, kind, seed);
        trials.push({ kind, outcome });
        if (typeof outcome === "string" || outcome.shown !== "missed") continue;
        const [error] = outcome.errors;
        print(`missed: --replay ${kind}:${String(seed)}:${folder} (${outcome.spelling})`);
        print(values.verbose ? describe(outcome, [error]) : `  ${error.code} ${error.message}`);
      }
  }
  return summarise(trials, kinds) >= FLOOR ? 0 : 1;
}

function replay(id: string): number {
  const [name, seed, folder] = id.split(":");
  const kind = KINDS.find((candidate) => candidate === name);
  const subject = folder === undefined ? undefined : openSubject(folder);
  if (kind === undefined || subject === undefined) {
    print(`${id} names no blocker in an accepted protocol.`);
    return 2;
  }
  const outcome = plant(subject, kind, Number(seed));
  if (typeof outcome === "string") {
    print(`${id}: ${outcome}`);
    return 0;
  }
  print(`${id} (${outcome.spelling}): ${outcome.shown}\n${describe(outcome, outcome.errors)}`);
  return outcome.shown === "missed" ? 1 : 0;
}

function describe({ lines, texts }: Refused, errors: Refused["errors"]): string {
  return [
    ...lines.map((line) => `+ ${line}`),
    renderDiagnostics(errors, { name: (file) => file, text: (file) => texts.get(file) }),
  ].join("\n");
}

function refusalsOf(trials: readonly Trial[], kinds: readonly Kind[]): readonly Refused[] {
  return trials.flatMap(({ kind, outcome }) => (kinds.includes(kind) && typeof outcome !== "string" ? [outcome] : []));
}

/** Prints the table, and returns the share of the refusals that show their cause. */
function summarise(trials: readonly Trial[], kinds: readonly Kind[]): number {
  const meanOf = (refusals: readonly Refused[], value: (refusal: Refused) => number): number =>
    refusals.reduce((sum, refusal) => sum + value(refusal), 0) / refusals.length;
  const showsCause = ({ shown }: Refused): number => Number(shown !== "missed");
  const rowOf = (selected: readonly Kind[]): object => {
    const refusals = refusalsOf(trials, selected);
    const counted = (outcome: Outcome): number =>
      trials.filter((trial) => selected.includes(trial.kind) && trial.outcome === outcome).length;
    return {
      "ill-typed": counted("ill-typed"),
      accepted: counted("accepted"),
      "other cause": counted("other cause"),
      refused: refusals.length,
      "marked, %": Math.round(1000 * meanOf(refusals, ({ shown }) => Number(shown === "marked"))) / 10,
      "marked or an end, %": Math.round(1000 * meanOf(refusals, showsCause)) / 10,
      "errors per cause": Math.round(100 * meanOf(refusals, ({ errors }) => errors.length)) / 100,
    };
  };
  console.table({ ...Object.fromEntries(kinds.map((kind) => [kind, rowOf([kind])])), all: rowOf(kinds) });
  print(`${(process.cpuUsage().user / 1e6).toFixed(0)} s of CPU time`);
  return meanOf(refusalsOf(trials, kinds), showsCause);
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

process.exitCode = main();
