/**
 * Chooses readable names for forwards and hoisted values that collide with no name in scope.
 *
 * If the send moves, its forward is named `sendCounted`, and carries `this.epoch` as `epoch`. If that name were
 * taken, the value would be named `n`, after the property that receives it:
 *
 *     @On() ask(_: {}, from: Ref<Client>) { this.epoch++; from.counted({ n: this.epoch }); }
 */
import type { Effect, LocalUse, Operand, Region } from "../../model/effect.ts";
import {
  effectsIn,
  findHandler,
  isStage,
  movedEffects,
  type Handler,
  type Protocol,
  type Role,
} from "../../model/protocol.ts";
import type { Slice, SliceContext } from "./slice.ts";

const RESERVED = new Set(
  (
    "break case catch class const continue debugger default delete do else enum export extends false finally for " +
    "function if import in instanceof new null return super switch this throw true try typeof var void while with " +
    "yield let static implements interface package private protected public await async of arguments eval undefined " +
    "from constructor prototype"
  ).split(" "),
);

/** Returns the first free name among `candidates`. If all are taken, it appends a number to the last one. */
export function freshName(candidates: string | readonly string[], taken: ReadonlySet<string>): string {
  const names = [candidates].flat();
  const isFree = (name: string): boolean => !taken.has(name) && !RESERVED.has(name);
  let name = names.find(isFree);
  for (let n = 2; name === undefined; n += 1) name = [`${names.at(-1) ?? "value"}${String(n)}`].find(isFree);
  return name;
}

/** Names an expression after the first field that it reads. */
export function operandName(operand: Pick<Operand, "reads">): string {
  const [read] = operand.reads;
  if (read === undefined) return "value";
  if (read.input !== undefined) return read.input.source === "clock" ? "now" : "drawn";
  const { field } = read.cell;
  // The name of a cell need not be an identifier: it may be `#count`, `rack.coats` or `timers.retry`.
  const name = field.replace(/^\P{L}+/u, "").replace(/\P{ID_Continue}+(.?)/gu, (_, next: string) => next.toUpperCase());
  return name === "" ? "value" : name.charAt(0).toLowerCase() + name.slice(1);
}

/**
 * Names the hoisted operands of a slice.
 *
 * @param captured The variables that the slice captures under their own names.
 */
export function nameOperands(
  context: Pick<SliceContext, "handler" | "taken">,
  region: Region,
  operands: readonly Operand[],
  captured: readonly LocalUse[],
): Slice["hoisted"] {
  const { handler } = context;
  const taken = new Set(context.taken);
  const senders = region.uses.filter(({ binding }) => binding === "sender");
  const forwarded = new Set([handler.payload, handler.from, ...senders, ...captured].map((variable) => variable?.name));
  return operands.map((operand) => {
    const { form } = operand;
    // An operand that is just a variable keeps its name, which the downstream code does not otherwise bind.
    const keepsName = form?.kind === "variable" && !forwarded.has(form.name);
    const name = keepsName ? form.name : freshName(operandNames(operand), taken);
    taken.add(name);
    forwarded.add(name);
    return { operand, name };
  });
}

/** Lists the names that describe an operand, best first. */
function operandNames(operand: Operand): readonly string[] {
  const { form, property } = operand;
  const field = operandName(operand);
  const names = form?.kind === "field" && form.path.length === 0 ? [field] : [];
  if (property !== undefined) names.push(property);
  if (form?.kind === "field") names.push(field + form.path.map(capitalise).join(""));
  if (form?.kind === "membership") names.push(`isIn${capitalise(field)}`);
  return [...names, field, `forwarded${capitalise(property ?? field)}`];
}

/** Collects every name that a handler or its helpers declare or refer to, and the top level of its module. */
export function visibleNames(protocol: Protocol, role: Role, handler: Handler): ReadonlySet<string> {
  const taken = new Set<string>();
  const source = protocol.modules.find(({ file }) => file === role.file);
  for (const { name } of source?.declarations ?? []) taken.add(name);
  for (const parameter of [handler.payload, handler.from]) if (parameter !== undefined) taken.add(parameter.name);
  const visit = (region: Region): void => {
    for (const name of region.names) taken.add(name);
    region.children.forEach(visit);
  };
  if (handler.body !== undefined) visit(handler.body.root);
  return taken;
}

/**
 * Names a forward after what it does, such as `updateVotes` or `sendCommit`. A change of state takes precedence over a
 * send, which often depends on it. If several handlers of the role have that effect, the name includes the handler, as
 * in `sendCommitOnVoted`. The name therefore rarely depends on the other forwards of a plan.
 * The forward of the stage `apply` is `applyStage`, because the method keeps its own name.
 *
 * @param effects Ids of the effects that the forward performs.
 */
export function forwardName(
  role: Role,
  handler: string,
  effects: readonly number[],
  taken: ReadonlySet<string>,
): string {
  if (isStage(findHandler(role, handler))) return freshName(`${handler}Stage`, taken);
  const own = movedEffects(role, { handler, effects });
  const others = new Set(
    role.handlers
      .filter(({ name }) => name !== handler)
      .flatMap(effectsIn)
      .map(describeEffect),
  );
  const actions = EFFECT_PRECEDENCE.flatMap((kind) => own.filter((effect) => effect.kind === kind).map(describeEffect));
  const qualify = (action: string): string => `${action}On${capitalise(handler)}`;
  const names = actions.map((action) => (others.has(action) || taken.has(action) ? qualify(action) : action));
  return freshName(names.length === 0 ? `continue${capitalise(handler)}` : names, taken);
}

const EFFECT_PRECEDENCE = ["write", "send", "append", "timer"] as const;

function describeEffect(effect: Effect): string {
  switch (effect.kind) {
    case "write":
      return `update${capitalise(effect.cell.field)}`;
    case "send":
      return `send${capitalise(effect.message)}`;
    case "append":
      return `appendTo${capitalise(effect.journal)}`;
    case "timer":
      return `${effect.operation}${capitalise(effect.timer)}Timer`;
  }
}

/** Turns a name into the next word of a camelCase identifier. A timer's name may contain any characters. */
function capitalise(name: string): string {
  return name
    .split(/[^\p{L}\p{N}]+/u)
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join("");
}
