/**
 * Lists the steps that could extend a role's plan, and lets the rules decide them one at a time. `riven explain`, the
 * optimizer and the editor differ in which steps they want, and in how many results they wait for.
 */
import { inferFootprint, usedFields } from "../analysis/footprints/inferFootprints.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Component } from "../model/component.ts";
import { printSend, type SendEffect } from "../model/effect.ts";
import { sendsIn, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { contains, overlap, type Span } from "../model/span.ts";
import { decidePlan, toRequestedPlan, type Decision } from "./trial.ts";
import { declarationsIn, type Predictor } from "../model/predictor.ts";
import { refuseFirstReordering } from "../rules/messageOrder.ts";

/** The number of partitions that a step requests. The choice does not affect its safety. */
export const STEP_PARTITIONS = 3;

/** The name of a component that is only tried. */
export const TRIAL_NAME = "newComponent";

/** A change to one component of a plan. `subject` is the handler or field that it concerns, or "" for the role. */
export type Step = MoveStep | Ahead | Partition;

interface Partition {
  readonly kind: "partition";
  readonly subject: string;
  readonly component: string;
  /** A column. If it is absent, the compiler chooses the key. */
  readonly by?: string;
}

export interface MoveStep {
  /** `move` creates the component, and `add` extends its `moves`. */
  readonly kind: "move" | "add";
  readonly subject: string;
  readonly component: string;
  readonly moves: readonly string[];
  readonly hold?: true;
}

/** Creates the role's front, with partitions. */
interface Ahead {
  readonly kind: "ahead";
  readonly subject: "";
  readonly component: string;
  readonly ahead: readonly Predictor[];
}

export interface TriedStep<Tried extends Step = Step> extends Decision {
  readonly step: Tried;
  /** The step's component in the extended plan, unless the step is refused. */
  readonly component: Component | undefined;
}

export interface SearchOptions {
  /** The plan that the steps extend. By default, it is empty. */
  readonly plan?: RequestedPlan;
  /** An author may choose a step that has a warning, such as a stale read. Riven never chooses one. */
  readonly allowsWarnings?: boolean;
  /** Tries a refused move again, with `hold` or with the code that its refusals point at. */
  readonly repairs?: boolean;
  /** Refuses a step that reorders messages, unless the plan permits that. The optimizer checks whole plans instead. */
  readonly keepsOrder?: boolean;
  /** Selects the steps to try, also among the repaired ones. */
  readonly isWanted?: (step: Step) => boolean;
}

/** Tries steps lazily, and none of them twice. */
export class StepTrials {
  readonly #tried = new Set<string>();

  constructor(
    private readonly protocol: Protocol,
    private readonly role: Role,
    private readonly options: SearchOptions = {},
  ) {}

  /** Tries the steps in order, and then the extensions of the refused moves. */
  *of<Tried extends Step>(steps: readonly Tried[]): Generator<TriedStep<Tried>> {
    const queue = [...steps];
    for (const step of queue) {
      const tried = this.#attempt(step);
      if (tried === undefined) continue;
      yield tried;
      const { refusals } = tried;
      const by = this.options.repairs === true ? keyToWrite(tried, this.options.plan) : undefined;
      if (by !== undefined) queue.push({ ...step, by });
      if (this.options.repairs !== true || step.kind !== "move" || refusals.length === 0) continue;
      const held = refusals.every(mayNeedHold) ? this.#attempt({ ...step, hold: true }) : undefined;
      if (held !== undefined) yield held;
      if (steps.includes(step))
        queue.push(...extensionsOf(this.role, step.moves, refusals).map((moves) => ({ ...step, moves })));
    }
  }

  #attempt<Tried extends Step>(step: Tried): TriedStep<Tried> | undefined {
    const { protocol, role, options } = this;
    const { plan = toRequestedPlan(role, []), allowsWarnings = false, isWanted = () => true } = options;
    const id = identify(step);
    if (this.#tried.has(id) || !isOpen(step, plan) || !isWanted(step)) return undefined;
    this.#tried.add(id);
    const extended = extend(role, plan, step);
    const { components, refusals: all } = decidePlan(protocol, extended);
    const refusals = all.filter(({ severity }) => severity === "error" || !allowsWarnings);
    if (refusals.length === 0 && options.keepsOrder === true)
      refusals.push(...refuseFirstReordering(protocol, extended, components));
    const component = refusals.length === 0 ? components.find(({ name }) => name === step.component) : undefined;
    return { step, component, components, refusals };
  }
}

/** Returns the step that moves code or state to a new component. */
export function moveOf(moves: readonly string[], subject = moves[0] ?? "", component = TRIAL_NAME): MoveStep {
  return { kind: "move", subject, component, moves };
}

/** Returns the step that adds a front, if the role has predictors that its plan or its decorator could hold. */
export function aheadSteps({ predictors = [], file, isService }: Role, component = TRIAL_NAME): readonly Ahead[] {
  const ahead = predictors.filter((predictor) =>
    declarationsIn([predictor]).every((used) => used.isExported || (isService === true && used.file === file)),
  );
  return ahead.length === 0 ? [] : [{ kind: "ahead", subject: "", component, ahead }];
}

/** The name of a new component does not affect the verdict. */
function identify(step: Step): string {
  if (step.kind === "partition") return JSON.stringify({ partition: step.component, by: step.by });
  if (step.kind === "ahead") return step.kind;
  return JSON.stringify([step.kind === "add" && step.component, step.moves.toSorted(), step.hold]);
}

/** Returns the column that the compiler has chosen, if messages to a client may be reordered only by a key in the plan. */
function keyToWrite({ step, components, refusals }: TriedStep, plan: RequestedPlan | undefined): string | undefined {
  if (step.kind !== "partition" || step.by !== undefined || refusals[0]?.code !== "RVN380") return undefined;
  if (plan?.components.some(({ name, by }) => name === step.component && by !== undefined) === true) return undefined;
  const { keys = {} } = components.find(({ name }) => name === step.component)?.partitioning ?? {};
  const [segment] = Object.values(keys).flat();
  return segment?.kind === "column" ? segment.path.join(".") : undefined;
}

/** Tests whether a refusal may be about a stale read, which holding the outputs prevents. */
function mayNeedHold({ code, severity }: Diagnostic): boolean {
  return severity === "warning" || code === "RVN215" || code === "RVN213";
}

/** Tests whether a plan does not contain a step yet. */
export function isOpen(step: Step, plan: RequestedPlan | undefined): boolean {
  const own = plan?.components.find(({ name }) => name === step.component);
  if (step.kind === "partition") return own?.into === undefined;
  if (step.kind === "ahead") return own === undefined && plan?.components.some(({ ahead }) => ahead) !== true;
  const fitsComponent = (step.kind === "add") === (own !== undefined);
  return fitsComponent && step.moves.length > 0 && !step.moves.some((move) => movesIn(plan).includes(move));
}

export function movesIn(plan: RequestedPlan | undefined): readonly string[] {
  const moves = plan?.components.flatMap((component) => component.moves ?? []) ?? [];
  return moves.map(({ text }) => text.trim().replaceAll(/\s*->\s*/g, " -> "));
}

function extend(role: Role, plan: RequestedPlan, step: Step): RequestedPlan {
  const name = step.component;
  const request = "moves" in step ? { ...step, name } : { ...step, name, into: STEP_PARTITIONS };
  const components = toRequestedPlan(role, [request], plan.span).components.flatMap((added) => {
    const own = plan.components.find((component) => component.name === name);
    if (own === undefined) return [...plan.components, added];
    const moves = own.moves && [...own.moves, ...(added.moves ?? [])];
    return plan.components.with(plan.components.indexOf(own), {
      ...own,
      by: added.by ?? own.by,
      into: added.into ?? own.into,
      moves,
    });
  });
  return { ...plan, components };
}

export interface Send {
  /** The send's name in a plan: `propose -> Participant.vote`. */
  readonly name: string;
  readonly handler: string;
  readonly effect: SendEffect;
}

export function sendsOf(handlers: readonly Handler[]): readonly Send[] {
  return handlers.flatMap((handler) =>
    sendsIn(handler).map((effect) => ({ name: printSend(handler.name, effect), handler: handler.name, effect })),
  );
}

export function usersOf(role: Role, fields: readonly string[]): readonly Handler[] {
  return role.handlers.filter((handler) => usedFields(role, [handler]).some((field) => fields.includes(field)));
}

/** Extends some handlers by all that share state with them, directly or not. */
export function withSharersOfState(role: Role, handlers: readonly Handler[]): readonly Handler[] {
  const users = usersOf(role, usedFields(role, handlers));
  const more = role.handlers.filter((handler) => handlers.includes(handler) || users.includes(handler));
  return more.length > handlers.length ? withSharersOfState(role, more) : handlers;
}

/** Lists the handlers that use each field of these handlers, and each of these with all that shares its state. */
export function handlerSets(role: Role, handlers: readonly Handler[]): readonly (readonly string[])[] {
  return [
    ...usedFields(role, handlers).map((field) => usersOf(role, [field])),
    ...handlers.map((handler) => withSharersOfState(role, [handler])),
  ].map((set) => set.map(({ name }) => name));
}

/** Extends a refused move by the handlers that its refusals point at, and separately by the fields. */
function extensionsOf(role: Role, moves: readonly string[], refusals: readonly Diagnostic[]): readonly string[][] {
  const spans = refusals.flatMap((refusal) => [refusal, ...refusal.related]).map(({ span }) => span);
  const handlers = role.handlers.filter((handler) =>
    spans.some((span) => contains(handler.span, span) || accessesAt(role, handler, span).length > 0),
  );
  // A handler that moves whole takes its sends with it.
  const kept = moves.filter((move) => !sendsOf(handlers).some(({ name }) => name === move));
  return [
    [...kept, ...handlers.map(({ name }) => name)],
    [...moves, ...spans.flatMap((span) => fieldsAt(role, span))],
  ].map((set) => [...new Set(set)]);
}

/** Lists the state fields that the code at a span accesses, those of the smallest expression first. */
function fieldsAt(role: Role, span: Span): readonly string[] {
  const distance = (other: Span): number => Math.abs(other.start - span.start) + Math.abs(other.end - span.end);
  const fields = role.handlers
    .flatMap((handler) => accessesAt(role, handler, span))
    .sort((a, b) => distance(a.span) - distance(b.span))
    .map(({ cell }) => cell.field);
  return [...new Set(fields)].filter((name) => role.fields.some((field) => field.name === name));
}

function accessesAt(role: Role, handler: Handler, span: Span) {
  return inferFootprint(role, handler).accesses.filter((access) => overlap(span, access.span));
}
