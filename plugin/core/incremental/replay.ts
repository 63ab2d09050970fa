/**
 * Analyses a role again after an edit of one handler, without executing the others.
 *
 * The analysis is a deterministic sequence of activations, which affect each other only through the state that they
 * share. A {@link Recorder} notes how that state changes between the activations of the edited handler, and within
 * them. After the next edit, a {@link Replayer} applies the former changes, executes the new handler, and checks that it
 * makes the latter. By induction, each other activation would then have started in the state in which it was recorded,
 * with the same code, and so would have had its recorded result. Any difference ends the replay, and the whole role is
 * analysed.
 *
 * Replayed, because the heap says only that `totals` holds numbers:
 *
 *     this.totals.set(m.id, 1);    →    if (m.n > 0) this.totals.set(m.id, m.n);
 *
 * Analysed as a whole, because other handlers may now find a string there:
 *
 *     this.totals.set(m.id, 1);    →    this.totals.set(m.id, m.id);
 */
import { contains, isSameSpan, keyOf, type Span } from "../../model/span.ts";
import type { HandlerDeclaration, RoleDeclaration } from "../declarations.ts";
import { isEditedKey } from "../domain/heap.ts";
import { resultsOf, type Analysed } from "../interpreter/results.ts";
import type { Activation, Instance, ProgramContext } from "../memory/activation.ts";
import { separateEdited, type EditedCode } from "./editedCode.ts";
import type { EarlierAnalysis, HandlerEdit, RecordedStep } from "./recording.ts";
import { ReplayMismatch, Reference, StateDiffer, type ObjectUpdate } from "./stateDiffer.ts";

/** The work of a round, each part of which may be recorded or replayed. */
export interface Schedule {
  /** Follows the constructor or a widening. */
  beginRound(): void;
  /** Returns undefined if the activation has been replayed. */
  activate(handler: HandlerDeclaration, run: () => Activation): Activation | undefined;
  endRound(): void;
  /** Returns the code that the replayed activations of the last pass have reached. */
  reachedElsewhere(runs: ReadonlyMap<HandlerDeclaration, Activation | undefined>): ReadonlySet<object>;
  resultOf(handler: HandlerDeclaration, run: Activation | undefined): Analysed;
  /** Follows the last round. @param isReusable The role is not opaque, and has left the modules alone. */
  finish(isReusable: boolean): void;
}

export const UNRECORDED: Schedule = {
  beginRound: () => undefined,
  activate: (_, run) => run(),
  endRound: () => undefined,
  reachedElsewhere: () => new Set(),
  resultOf: (_, run) => describe(run),
  finish: () => undefined,
};

/** The constructor of the role must have just returned. A replay throws {@link ReplayMismatch} from any of its methods. */
export function scheduleFor(world: ProgramContext, instance: Instance, role: RoleDeclaration): Schedule {
  const { edit } = role;
  const code = edit && separateEdited(world.program, edit.isEdited);
  if (edit === undefined || code === undefined || world.executed.has(code.handler.span)) return UNRECORDED;
  const { registry } = world.heap;
  const differ = new StateDiffer({
    roots: [world, instance, registry],
    given: [
      edit,
      world.program,
      ...code.others,
      ...role.handlers.flatMap((whole) => [whole, ...(whole.variants ?? [])]),
    ],
    tables: new Set([registry.objects, registry.ids, world.counters, world.executed]),
    isEditedKey: (key) => (typeof key === "string" ? isEditedKey(key) : code.own.has(key as object)),
    isTerm: (object) => world.terms.has(object),
  });
  const subject = { world, edit, code, differ };
  return edit.earlier === undefined ? new Recorder(subject) : new Replayer(subject, edit.earlier);
}

interface Subject {
  readonly world: ProgramContext;
  readonly edit: HandlerEdit;
  readonly code: EditedCode;
  readonly differ: StateDiffer;
}

function describe(run: Activation | undefined): Analysed {
  if (run === undefined) throw new Error("Only a replay skips activations.");
  return resultsOf(run);
}

function isEdited({ edit }: Subject, { name, variant }: HandlerDeclaration): boolean {
  return (variant?.message ?? name) === edit.name;
}

/** Numbers the code outside the edited handler that some activations have reached. */
function reachedBy({ code, differ }: Subject, runs: Iterable<Activation | undefined>): ReadonlySet<number> {
  const reached = [...runs].flatMap((run) => [...(run?.reached ?? [])]).filter((part) => code.others.has(part));
  return new Set(reached.flatMap((part) => differ.numberOf(part) ?? []));
}

class Recorder implements Schedule {
  readonly #subject: Subject;
  /** Undefined once the analysis has turned out not to be replayable, or has ended. */
  #steps: RecordedStep[] | undefined = [];
  readonly #edited;

  constructor(subject: Subject) {
    this.#subject = subject;
    this.#edited = subject.world.heap.edited = { sites: subject.code.own, nextId: -1, requests: 0 };
  }

  beginRound(): void {
    this.#noteChanges("begin");
  }

  activate(handler: HandlerDeclaration, activate: () => Activation): Activation {
    const run = this.#perform(handler, activate);
    // The result of another handler that calls the edited one depends on its code.
    if (!isEdited(this.#subject, handler) && run.reached.has(this.#subject.code.handler.region))
      this.#steps = undefined;
    return run;
  }

  endRound(): void {
    this.#noteChanges("end");
  }

  reachedElsewhere(runs: ReadonlyMap<HandlerDeclaration, Activation | undefined>): ReadonlySet<object> {
    // The earlier results of a second call would have no recording.
    if (this.#steps?.some(({ name }) => name === "reached") === true) this.#steps = undefined;
    const others = [...runs].flatMap(([handler, run]) => (isEdited(this.#subject, handler) ? [] : [run]));
    this.#note("reached by others", { code: [...reachedBy(this.#subject, others)] });
    this.#note("reached", { code: [...reachedBy(this.#subject, runs.values())] });
    return new Set();
  }

  resultOf(handler: HandlerDeclaration, run: Activation | undefined): Analysed {
    return this.#perform(handler, () => describe(run));
  }

  finish(isReusable: boolean): void {
    const { edit, world } = this.#subject;
    const steps = this.#steps;
    this.#steps = undefined;
    if (isReusable && steps) edit.keep({ steps, nextTerm: world.terms.count, nextEditedId: this.#edited.nextId });
  }

  #perform<T>(handler: HandlerDeclaration, work: () => T): T {
    const isOwn = isEdited(this.#subject, handler);
    if (isOwn) this.#noteChanges("before");
    const { requests } = this.#edited;
    const result = work();
    if (isOwn) this.#noteChanges(handler.name);
    else this.#note(handler.name);
    // A key may derive from the id of an object of the edited code, as that of its clone does.
    if (!isOwn && this.#edited.requests !== requests) this.#steps = undefined;
    return result;
  }

  #noteChanges(name: string): void {
    try {
      if (this.#steps !== undefined) this.#note(name, { changes: this.#subject.differ.changes() });
    } catch (error) {
      if (!(error instanceof ReplayMismatch)) throw error;
      this.#steps = undefined;
    }
  }

  #note(name: string, details: Pick<RecordedStep, "changes" | "code"> = {}): void {
    this.#steps?.push({ name, version: this.#subject.world.heap.version, ...details });
  }
}

class Replayer implements Schedule {
  readonly #subject: Subject;
  readonly #earlier: EarlierAnalysis;
  readonly #steps: Iterator<RecordedStep, undefined>;
  /** The spans of the edited body that the state holds, by their earlier positions. */
  readonly #editedSpans = new Map<string, Span>();
  #results: ReadonlyMap<string, Analysed> | undefined;

  constructor(subject: Subject, earlier: EarlierAnalysis) {
    const { heap, terms } = subject.world;
    const { steps, nextTerm, nextEditedId } = earlier.recording;
    this.#subject = subject;
    this.#earlier = earlier;
    this.#steps = steps.values();
    heap.edited = { sites: subject.code.own, nextId: nextEditedId, requests: 0 };
    terms.skipTo(nextTerm);
  }

  beginRound(): void {
    this.#check("begin");
  }

  activate(handler: HandlerDeclaration, run: () => Activation): Activation | undefined {
    return this.#perform(handler, run);
  }

  endRound(): void {
    this.#repeat("end");
  }

  reachedElsewhere(runs: ReadonlyMap<HandlerDeclaration, Activation | undefined>): ReadonlySet<object> {
    const { code: elsewhere = [] } = this.#next("reached by others");
    const reached = reachedBy(this.#subject, runs.values()).union(new Set(elsewhere));
    // Whether another handler is opaque depends on the code that any handler reaches; see skippedState.ts.
    if (reached.symmetricDifference(new Set(this.#next("reached").code)).size > 0) throw new ReplayMismatch();
    return new Set(elsewhere.map((number) => this.#subject.differ.objectAt(number)));
  }

  resultOf(handler: HandlerDeclaration, run: Activation | undefined): Analysed {
    const result =
      this.#perform(handler, () => describe(run)) ??
      (this.#results ??= this.#earlier.results(this.#move)).get(handler.name);
    if (result === undefined) throw new ReplayMismatch();
    return result;
  }

  finish(isReusable: boolean): void {
    if (!isReusable || this.#steps.next().done !== true) throw new ReplayMismatch();
  }

  #perform<T>(handler: HandlerDeclaration, work: () => T): T | undefined {
    if (!isEdited(this.#subject, handler)) {
      this.#repeat(handler.name);
      return undefined;
    }
    this.#repeat("before");
    const result = work();
    this.#check(handler.name);
    return result;
  }

  #repeat(name: string): void {
    const { version, changes = [] } = this.#next(name);
    this.#subject.differ.apply(changes, this.#move);
    this.#subject.world.heap.version = version;
  }

  #check(name: string): void {
    const { version, changes: recorded = [] } = this.#next(name);
    const changes = this.#subject.differ.changes();
    const areSame =
      changes.length === recorded.length &&
      changes.every((change, i) => this.#isSame(recorded[i] as ObjectUpdate, change));
    if (!areSame || version !== this.#subject.world.heap.version) throw new ReplayMismatch();
  }

  #isSame(then: ObjectUpdate, now: ObjectUpdate): boolean {
    if (then.number !== now.number || then.kind !== now.kind || then.parts.length !== now.parts.length) return false;
    if (then.kind === "span") return this.#correspond(then.parts[0] as Span, now.parts[0] as Span);
    return then.parts.every((part, i) => {
      const other = now.parts[i];
      return part instanceof Reference && other instanceof Reference
        ? part.number === other.number
        : Object.is(part, other);
    });
  }

  /** Two spans in the edited body correspond if the state holds them in the same places. */
  #correspond(then: Span, now: Span): boolean {
    const moved = this.#earlier.move(then) ?? this.#editedSpans.get(keyOf(then));
    if (moved !== undefined) return isSameSpan(moved, now);
    this.#editedSpans.set(keyOf(then), now);
    return contains(this.#subject.code.handler.span, now);
  }

  readonly #move = (span: Span): Span => {
    const moved = this.#earlier.move(span) ?? this.#editedSpans.get(keyOf(span));
    if (moved === undefined) throw new ReplayMismatch();
    return moved;
  };

  #next(name: string): RecordedStep {
    const { value } = this.#steps.next();
    if (value?.name !== name) throw new ReplayMismatch();
    return value;
  }
}
