/**
 * Proposes the edits with which an application would have workers make its busiest calls, for `riven plan -- COMMAND`.
 * It only guesses. The checks of compileInPlace.ts decide, and then a run of the command.
 */
import { applyEdits, overlap } from "./diagnostics/applyEdits.ts";
import { compileInPlace } from "./compileInPlace.ts";
import { isError, type Diagnostic, type Edit } from "./diagnostics/diagnostic.ts";
import { nameOf, type FunctionWithBody } from "./frontend/ahead/callGraph.ts";
import { readApplication, type AheadProject } from "./frontend/inPlace/application.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { extractPure, type ExtractedPure } from "./frontend/propose/extractPure.ts";
import { calledName, HotCalls, type HotCall, type ProfiledStack } from "./frontend/propose/hotCalls.ts";
import { editsFor, mayBeHandler, mustBecomeAsync } from "./frontend/propose/markHandler.ts";
import { findNewTypeError } from "./frontend/propose/newTypeError.ts";
import { EditBlocker } from "./frontend/propose/editBlocker.ts";
import { spanOfOffsets } from "./frontend/syntax/source/spanOf.ts";
import type { Span } from "./model/span.ts";

/** The files in the spans and edits of this module are absolute paths. */
export interface BusyCall {
  /** The name of the function or method that it calls. */
  readonly name: string;
  readonly span: Span;
  /** Of the busy time. */
  readonly share: number;
}

export interface ProposedEdit {
  readonly handler: string;
  /** True if the edit makes the handler `async`. */
  readonly becomesAsync: boolean;
  /** Each with the name of its new pure function. */
  readonly calls: readonly (BusyCall & { readonly pure: string })[];
  readonly files: readonly EditedFile[];
  /** The warnings that `riven check` would give. */
  readonly warnings: readonly string[];
}

export interface EditedFile {
  readonly path: string;
  readonly before: string;
  readonly after: string;
  readonly edits: readonly Edit[];
}

export interface RefusedCall extends BusyCall {
  readonly reason: string;
  /** The code of the diagnostic that has refused its edit. */
  readonly code?: string;
}

/** A call with less of the busy time cannot gain enough to measure. */
export const LEAST_SHARE = 0.1;
/** Each check creates a program. */
const MOST_CHECKS = 24;
/** The diagnostics that no other handler would avoid. */
const OF_PURE_FUNCTIONS = ["RVN274", "RVN275"];

type Refusal = Pick<RefusedCall, "reason" | "code">;

interface Candidate extends HotCall {
  readonly extracted: ExtractedPure;
}

export class EditProposer {
  readonly #application: AheadProject;
  readonly #hot: HotCalls;
  readonly #refusals = new Map<HotCall, Refusal>();
  readonly #extracted = new Set<HotCall>();
  readonly #calls: readonly HotCall[];
  readonly #refuted = new Set<HotCall["call"]>();
  /** The calls in the edits so far. Those of the latest come last. */
  readonly #proposed: Candidate[] = [];
  #checks = 0;

  /** @param scripts The modules that only drive the application, and get no edit. */
  constructor(
    open: OpenProject,
    stacks: readonly ProfiledStack[],
    scripts: readonly string[],
    private readonly progress: (text: string) => void,
  ) {
    this.#application = readApplication(open);
    this.#hot = new HotCalls(this.#application, stacks, scripts);
    this.#calls = this.#hot.list();
  }

  get busiest(): BusyCall | undefined {
    return this.#calls[0] && describe(this.#calls[0]);
  }

  /** The calls that have been tried so far, and have got no edit. Those that only lacked a handler come first. */
  get refused(): readonly RefusedCall[] {
    return [...this.#refusals]
      .sort(([a], [b]) => Number(this.#extracted.has(b)) - Number(this.#extracted.has(a)))
      .map(([hot, refusal]) => ({ ...describe(hot), ...refusal }));
  }

  /** Proposes no further edit with a pure function that a run has refuted. */
  refute(pure: string): void {
    const candidate = this.#proposed.findLast(({ extracted }) => extracted.name === pure);
    if (candidate !== undefined) this.#refuted.add(candidate.call);
  }

  /** Yields the edits that pass the checks: the outermost call first, and for each call the nearest handler first. */
  *propose(): Generator<ProposedEdit, undefined> {
    const busy = this.#calls.filter(({ share }) => share >= LEAST_SHARE);
    for (const hot of busy) {
      // A part of a call that has gained nothing would gain less.
      if (this.#proposed.some((other) => !this.#refuted.has(other.call) && overlaps(hot, other))) continue;
      const first = this.#extract(hot, []);
      if (first === undefined) continue;
      this.#extracted.add(hot);
      let refusal: Refusal = {
        reason: "none of its callers both receives its operands and returns `void` or a promise",
      };
      for (const handler of this.#handlersOf(hot)) {
        const result = this.#attempt(handler, [first]);
        if (result !== undefined && "files" in result) {
          this.#proposed.push(first);
          yield this.#extend(handler, first, result, busy);
        } else if (result !== undefined)
          refusal = { ...result, reason: `with ${labelOf(handler)} as the handler, ${result.reason}` };
        if (OF_PURE_FUNCTIONS.includes(refusal.code ?? "") || this.#refuted.has(first.call)) break;
      }
      if (!this.#proposed.includes(first)) this.#refusals.set(hot, refusal);
    }
    return undefined;
  }

  #handlersOf({ call }: HotCall): readonly FunctionWithBody[] {
    return this.#hot.routesTo(call).functions.filter((code) => mayBeHandler(this.#application, code));
  }

  /** Adds the handler's other busy calls. */
  #extend(handler: FunctionWithBody, first: Candidate, edit: ProposedEdit, busy: readonly HotCall[]): ProposedEdit {
    const chosen = [first];
    let best = edit;
    for (const hot of busy) {
      const isOpen = !this.#refusals.has(hot) && !chosen.some((other) => overlaps(hot, other));
      const next = isOpen && this.#handlersOf(hot).includes(handler) ? this.#extract(hot, chosen) : undefined;
      if (next === undefined) continue;
      const result = this.#attempt(handler, [...chosen, next]);
      if (result === undefined || !("files" in result)) continue;
      chosen.push(next);
      this.#proposed.push(next);
      best = result;
    }
    return best;
  }

  #extract(hot: HotCall, others: readonly Candidate[]): Candidate | undefined {
    if (this.#refuted.has(hot.call)) return undefined;
    const { graph } = this.#application;
    const names = others.map(({ extracted }) => extracted.name);
    const extracted = unlessBlocked(() => {
      if (graph.pureCallsIn(hot.call).length > 0) throw new EditBlocker("it already has a `pure` function");
      return extractPure(this.#application, hot.call, names);
    });
    if (!("reason" in extracted)) return { ...hot, extracted };
    this.#refusals.set(hot, extracted);
    return undefined;
  }

  /** Returns undefined if the function handles no message. */
  #attempt(handler: FunctionWithBody, candidates: readonly Candidate[]): ProposedEdit | Refusal | undefined {
    const { open, graph } = this.#application;
    const functions = candidates.map(({ extracted }) => extracted);
    const routes = new Map(candidates.flatMap(({ call }) => [...this.#hot.routesTo(call).routes]));
    const edits = unlessBlocked(() => editsFor(this.#application, handler, functions, routes));
    if (edits === undefined || "reason" in edits) return edits;
    if (overlap(edits)) return undefined;
    if (++this.#checks > MOST_CHECKS) return { reason: `Riven checks at most ${String(MOST_CHECKS)} edits` };
    const names = functions.map(({ name }) => name);
    this.progress(`checking ${names.join(", ")} in ${labelOf(handler)} ...`);
    const files = [...Map.groupBy(edits, ({ span }) => span.file)].map(([path, own]): EditedFile => {
      const before = open.program.getSourceFile(path)?.text ?? "";
      return { path, before, after: applyEdits(before, own), edits: own };
    });
    const edited = open.withTexts(new Map(files.map(({ path, after }) => [path, after])));
    const { diagnostics, handlers } = compileInPlace(edited);
    const error = diagnostics.find(isError);
    if (error !== undefined) return refusalBy(error);
    const marked = handlers.find((each) => names.every((name) => each.functions.includes(name)));
    if (marked === undefined) return { reason: "the compiler cannot follow the calls from its handler to it" };
    const typeError = findNewTypeError(
      open.program,
      edited.program,
      files.map(({ path }) => path),
    );
    if (typeError !== undefined) return { reason: `its edit does not type-check: ${typeError}` };
    const warnings = diagnostics.map(({ code, message }) => `${message} (${code})`);
    const calls = candidates.map((each) => ({ ...describe(each), pure: each.extracted.name }));
    return { handler: marked.name, becomesAsync: mustBecomeAsync(graph, handler), calls, files, warnings };
  }
}

function unlessBlocked<T>(write: () => T): T | Refusal {
  try {
    return write();
  } catch (error) {
    if (error instanceof EditBlocker) return { reason: error.message };
    throw error;
  }
}

function labelOf(handler: FunctionWithBody): string {
  const file = handler.getSourceFile();
  const { line } = file.getLineAndCharacterOfPosition(handler.getStart());
  return nameOf(handler) || `the callback in ${file.fileName.replace(/.*\//, "")}:${String(line + 1)}`;
}

function refusalBy({ code, message, span }: Diagnostic): Refusal {
  return { reason: `${message}, in ${span.file}`, code };
}

function overlaps(first: HotCall, second: HotCall): boolean {
  return !first.stacks.isDisjointFrom(second.stacks);
}

function describe({ call, share }: HotCall): BusyCall {
  const file = call.getSourceFile();
  return { name: calledName(call), span: spanOfOffsets(file, call.getStart(), call.end, file.fileName), share };
}
