/** Plants one blocker, and checks the first error. */
import { posix } from "node:path";
import type { ts } from "ts-morph";
import { isError, type Diagnostic } from "../../../plugin/diagnostics/diagnostic.ts";
import type { OpenProject } from "../../../plugin/frontend/project/project.ts";
import { textsOf, typeErrorsOf } from "../../../plugin/frontend/project/withEdits.ts";
import type { Span } from "../../../plugin/model/span.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { Random } from "../generate/random.ts";
import { MARK, PACKAGE_TYPES, spellingsOf, type Kind } from "./blockers.ts";
import { placesIn } from "./places.ts";
import type { Subject } from "./subjects.ts";

/** Where the first error shows the planted line. */
export type Shown = "marked" | "end of the path" | "missed";

export interface Refused {
  readonly spelling: string;
  readonly errors: readonly [Diagnostic, ...Diagnostic[]];
  readonly shown: Shown;
  /** The texts of the changed protocol, by the paths that spans use. */
  readonly texts: ReadonlyMap<string, string>;
  /** The inserted lines. */
  readonly lines: readonly string[];
}

export type Outcome = Refused | "no place" | "ill-typed" | "accepted" | "other cause";

interface Insertion {
  readonly at: number;
  readonly lines: readonly string[];
}

/** Most places have no state of another component, or no object, in reach. */
const TRIED_PLACES = 20;

export function plant(subject: Subject, kind: Kind, seed: number): Outcome {
  const { open } = subject;
  const random = new Random(seed);
  const places = placesIn(subject);
  for (let tried = 0; tried < TRIED_PLACES && places.length > 0; tried++) {
    const site = { place: random.pick(places), checker: open.checker, random, root: open.root };
    const spellings = Object.entries(spellingsOf(kind, site));
    if (spellings.length === 0) continue;
    const [spelling, { lines, members = [], elsewhere }] = random.pick(spellings);
    const { next, owner } = site.place;
    const other = random.pick(places.filter((place) => place.owner === owner));
    const setting = [
      ...(owner ? [{ at: owner.node.end - 1, lines: members }] : []),
      ...(elsewhere ? [{ at: other.next.getStart(), lines: [elsewhere({ ...site, place: other })] }] : []),
    ];
    const insertions = [{ at: next.getStart(), lines }, ...setting];
    const changed = withInsertions(subject, next.getSourceFile(), insertions);
    if (typeErrorsOf(changed).length > 0) return "ill-typed";
    const [first, ...others] = errorsOf(changed);
    if (first === undefined) return "accepted";
    const hasOtherCause = elsewhere && errorsOf(withInsertions(subject, next.getSourceFile(), setting)).length > 0;
    if (hasOtherCause) return "other cause";
    const texts = textsOf(changed);
    const inserted = insertions.flatMap((insertion) => insertion.lines);
    return { spelling, errors: [first, ...others], shown: howShown(first, texts), texts, lines: inserted };
  }
  return "no place";
}

function withInsertions({ files }: Subject, file: ts.SourceFile, insertions: readonly Insertion[]): OpenProject {
  const text = insertions
    .toSorted((first, second) => first.at - second.at)
    .reduceRight((result, { at, lines }) => [result.slice(0, at), ...lines, result.slice(at)].join("\n"), file.text);
  const name = posix.basename(file.fileName);
  const imported = [...new Set(text.match(/\b[vV]endor[A-Z]\w+/g))];
  if (imported.length === 0) return openInMemory({ ...files, [name]: text });
  const imports = `import { ${imported.join(", ")} } from "vendor";`;
  return openInMemory({ ...files, [name]: `${imports}\n${text}`, "vendor.d.ts": PACKAGE_TYPES });
}

function errorsOf(open: OpenProject): readonly Diagnostic[] {
  return compileProject(open, { emit: false }).diagnostics.filter(isError);
}

/** A span counts if it begins on the planted line. A place that is merely related, or amid the path, does not. */
function howShown(error: Diagnostic, texts: ReadonlyMap<string, string>): Shown {
  const isPlanted = ({ file, line }: Span): boolean => texts.get(file)?.split("\n")[line - 1]?.endsWith(MARK) === true;
  if (isPlanted(error.span)) return "marked";
  const path = [error, ...error.related].filter(({ step }) => step !== undefined);
  const ends = path.filter(({ step }) => step === 1 || step === path.length);
  return ends.some(({ span }) => isPlanted(span)) ? "end of the path" : "missed";
}
