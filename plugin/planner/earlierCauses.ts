/**
 * A rule marks the code that it cannot accept. This file begins the path of such a refusal at earlier code, on which the
 * marked code depends. It decides nothing.
 *
 *     const isFull = this.rows.size > LIMIT;   // 1. this reads `rows`
 *     if (isFull) throw new Error("full");     // 2. this may throw
 */
import { accessesBy, writeOf } from "../analysis/footprints/inferFootprints.ts";
import type { Code } from "../diagnostics/catalog.ts";
import { withEarlierStep } from "../diagnostics/createDiagnostic.ts";
import { isError, placesOf, type Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Region } from "../model/effect.ts";
import { effectsIn, shapeOf, type Protocol, type Role } from "../model/protocol.ts";
import type { ProvenanceStep } from "../model/provenance.ts";
import { contains, isSameSpan, overlap, type Span } from "../model/span.ts";
import { cellsRead, type Term } from "../model/term.ts";

/** The refusals to separate two pieces of code. */
const OF_SEPARATION: ReadonlySet<Code> = new Set(["RVN201", "RVN205", "RVN209", "RVN216"]);

export function withEarlierCause({ roles }: Protocol, refusal: Diagnostic): Diagnostic {
  if (!isError(refusal)) return refusal;
  const [cause] = roles.flatMap(
    (role) => readBehindThrow(role, refusal) ?? secondHolder(role, refusal) ?? earlyExit(role, refusal) ?? [],
  );
  return cause === undefined ? refusal : withEarlierStep(refusal, cause);
}

/** Finds the read of the state that decides whether the marked code throws, if it is in another line. */
function readBehindThrow({ handlers }: Role, { span, step }: Diagnostic): ProvenanceStep | undefined {
  const reads = (step === undefined ? handlers : []).flatMap(({ body }) => {
    const condition = body?.throws.find((site) => isSameSpan(site.span, span))?.guard?.at(-1);
    const cells = condition === undefined ? [] : cellsRead(condition.term);
    return body?.reads.filter(({ cell }) => cells.includes(cell)) ?? [];
  });
  const read = reads.find((access) => access.span.line !== span.line);
  return read && { what: `this reads \`${read.cell.field}\`, which decides whether the code throws`, span: read.span };
}

/**
 * Finds a test of the state that may end a handler early: one of the marked field, or one on which the marked effect
 * depends. A forward cannot separate the rest of that handler from the test.
 */
function earlyExit(role: Role, refusal: Diagnostic): ProvenanceStep | undefined {
  if (!OF_SEPARATION.has(refusal.code)) return undefined;
  const marked = role.handlers
    .flatMap(({ name }) => accessesBy(role, name))
    .flatMap(({ cell, span }) => (contains(refusal.span, span) ? cell.field : []));
  const tests = role.handlers.flatMap(({ name, body }) => {
    const exits = body === undefined ? [] : exitsIn(body.root);
    const conditions = (body?.effects ?? []).flatMap(({ guard }) => guard);
    const cells = conditions.flatMap(({ term, span }) =>
      exits.some((exit) => contains(exit, span)) ? cellsRead(term) : [],
    );
    const effects = refusal.step === undefined ? (body?.effects ?? []) : [];
    const guarding = effects.flatMap(({ span, reads }) => (overlap(span, refusal.span) ? reads : []));
    const reads = (body?.reads ?? []).filter(
      (read) => cells.includes(read.cell) && (marked.includes(read.cell.field) || guarding.includes(read)),
    );
    return reads.map(({ cell, span }) => ({
      what: `the rest of \`${name}\` depends on this read of \`${cell.field}\``,
      span,
    }));
  });
  const isShown = ({ span }: ProvenanceStep): boolean =>
    placesOf(refusal).some((place) => (place.isMarked || place.step !== undefined) && overlap(place.span, span));
  return tests.some(isShown) ? undefined : tests[0];
}

/** Lists the branches that do nothing but return or throw. */
function exitsIn({ kind, exits, effects, span, children }: Region): readonly Span[] {
  return kind === "branch" && exits && effects.length === 0 ? [span] : children.flatMap(exitsIn);
}

/** Finds a write that stores a whole collection in another field, if the refusal concerns the handler or that collection. */
function secondHolder(role: Role, refusal: Diagnostic): ProvenanceStep | undefined {
  const places = placesOf(refusal).map(({ span }) => span);
  const concerned = role.handlers.filter((handler) =>
    accessesBy(role, handler.name).some(({ span }) => places.some((place) => overlap(place, span))),
  );
  const fields = new Set(concerned.flatMap(({ name }) => accessesBy(role, name).map(({ cell }) => cell.field)));
  const collectionsIn = (value: Term | undefined): readonly string[] => {
    if (value?.kind === "record") return Object.values(value.fields).flatMap(collectionsIn);
    const isWhole = value?.kind === "read" && value.cell.keys.length === 0 && value.cell.aspect === "value";
    return isWhole && shapeOf(role, value.cell.field)?.kind !== "scalar" ? [value.cell.field] : [];
  };
  const stores = role.handlers.flatMap(effectsIn).flatMap((effect) => {
    const holder = writeOf(effect)?.cell.field;
    const stored = effect.kind === "write" ? collectionsIn(effect.value) : [];
    const field = stored.find((name) => name !== holder && fields.has(name));
    if (field === undefined || holder === undefined || places.some((place) => contains(effect.span, place))) return [];
    return {
      what: `\`${holder}\` receives the collection in \`${field}\` itself, which ties the two`,
      span: effect.span,
    };
  });
  return stores[0];
}
