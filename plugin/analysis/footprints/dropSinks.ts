/**
 * Removes logs and metrics from the handlers. No other node can observe them, so they must not prevent a plan.
 *
 * Can be partitioned by `id`, because the count is only logged:
 *
 *     @On() put(m: { id: string }) { this.seen.add(m.id); console.log(++this.hits); }
 *
 * Cannot, because the count is stored, so `hits` remains state that all keys share:
 *
 *     @On() put(m: { id: string }) { this.rows.set(m.id, ++this.hits); }
 *
 * A counter is a volatile field of numbers and flags that only inert statements access. A statement is inert if it
 * writes nothing but counters; see `InertStatement`. The largest sets that satisfy both conditions are correct:
 * whatever such a statement reads, the activation continues after it in the same state, apart from the counters, and no
 * other statement reads those.
 */
import type { Access, HandlerBody, InertStatement, Operand, Region } from "../../model/effect.ts";
import { startsEmpty, type Field, type Protocol, type Role, type Shape } from "../../model/protocol.ts";
import type { RequestedPlan } from "../../model/requestedPlan.ts";

/** @param plans A field that a plan moves remains state, since the author wants it in one place. */
export function dropSinks(protocol: Protocol, plans: readonly RequestedPlan[]): Protocol {
  const roles = protocol.roles.map((role) => {
    const moves = plans.filter((plan) => plan.role === role.name).flatMap(({ components }) => components);
    return withoutSinks(
      role,
      new Set(moves.flatMap((component) => component.moves ?? []).map(({ text }) => text.trim())),
    );
  });
  return { ...protocol, roles };
}

function withoutSinks(role: Role, moved: ReadonlySet<string>): Role {
  const bodies = role.handlers.flatMap(({ body }) => body ?? []);
  // Opaque code may read any field, and may store values for which a log throws.
  const isOpaque = role.opaque.length > 0 || bodies.some(({ opaque }) => opaque.length > 0);
  const counters = new Set(
    role.fields.filter((field) => mayCount(field) && !moved.has(field.name)).map(({ name }) => name),
  );
  const inertIn = ({ inert = [], effects }: HandlerBody): readonly InertStatement[] => {
    const counts = new Set(
      effects.flatMap((effect) => (effect.kind === "write" && counters.has(effect.cell.field) ? effect.id : [])),
    );
    return inert
      .filter(({ writes }) => !isOpaque && writes.every((id) => counts.has(id)))
      .map((statement) => ({ ...statement, reads: statement.reads.filter((read) => !mayBeTrimmed(role, read)) }));
  };
  for (let before = Infinity; counters.size < before;) {
    before = counters.size;
    for (const body of bodies) for (const field of fieldsOf(remainder(body, inertIn(body)))) counters.delete(field);
  }
  if (bodies.every(({ inert }) => inert === undefined)) return role;
  const handlers = role.handlers.map((handler) =>
    handler.body?.inert === undefined ? handler : { ...handler, body: without(handler.body, inertIn(handler.body)) },
  );
  return { ...role, handlers };
}

function mayCount({ is, durable }: Field): boolean {
  // A string could grow until it throws.
  const isBounded = (shape: Shape): boolean =>
    shape.kind === "record"
      ? shape.lattice === undefined && Object.values(shape.fields).every(isBounded)
      : shape.kind === "scalar" && shape.gives !== undefined && shape.gives !== "string";
  return !durable && is.kind === "state" && isBounded(is.shape);
}

/**
 * A partition starts without the durable entries of other partitions, even those that its type says are always there.
 */
function mayBeTrimmed(role: Role, { cell: { field, keys } }: Access): boolean {
  const isDurable = role.fields.some(({ name, durable }) => durable && name === field.split(".")[0]);
  return isDurable && !startsEmpty(role, field) && keys.some(({ kind }) => kind === "literal");
}

type Accesses = Pick<HandlerBody, "effects" | "reads">;

/** Returns the reads that inert statements make, and the ids of their writes. */
function accessesOf(inert: readonly InertStatement[]): {
  readonly logged: ReadonlySet<Access>;
  readonly counted: ReadonlySet<number>;
} {
  return {
    logged: new Set(inert.flatMap(({ reads }) => reads)),
    counted: new Set(inert.flatMap(({ writes }) => writes)),
  };
}

function remainder({ effects, reads }: Accesses, inert: readonly InertStatement[]): Accesses {
  const { logged, counted } = accessesOf(inert);
  return { effects: effects.filter(({ id }) => !counted.has(id)), reads: reads.filter((read) => !logged.has(read)) };
}

function fieldsOf({ effects, reads }: Accesses): readonly string[] {
  return [...effects.filter((effect) => effect.kind === "write"), ...reads].map(({ cell }) => cell.field);
}

function without(body: HandlerBody, inert: readonly InertStatement[]): HandlerBody {
  const { logged, counted } = accessesOf(inert);
  const reads = (all: readonly Access[]): readonly Access[] => all.filter((read) => !logged.has(read));
  const effects = (ids: readonly number[]): readonly number[] => ids.filter((id) => !counted.has(id));
  const operands = (all: readonly Operand[]): readonly Operand[] =>
    all.flatMap(({ effects: ids = [], parts, ...rest }) => {
      const operand = { ...rest, reads: reads(rest.reads), ...(parts && { parts: operands(parts) }) };
      if (effects(ids).length > 0) return [{ ...operand, effects: effects(ids) }];
      return operand.reads.length + operand.throwSites.length > 0 ? [operand] : [];
    });
  const region = (original: Region): Region => ({
    ...original,
    effects: effects(original.effects),
    reads: reads(original.reads),
    operands: operands(original.operands),
    children: original.children.map(region),
  });
  const root = region(body.root);
  const dropped = {
    effects: body.effects.filter(({ id }) => counted.has(id)),
    reads: body.reads.filter((read) => logged.has(read)),
  };
  // A function that logs the time may also be called for its result.
  const isOnlyLogged = ({ span }: Pick<Access, "span">): boolean =>
    [...logged].some((read) => read.input !== undefined && read.span === span) &&
    !root.reads.some((read) => read.input !== undefined && read.span === span);
  return {
    ...body,
    ...remainder(body, inert),
    inputs: (body.inputs ?? []).filter((input) => !isOnlyLogged(input)),
    inert,
    updates: (body.inert ?? []).filter(({ writes }) => effects(writes).length > 0),
    sinks: [...new Set(fieldsOf(dropped))],
    root,
  };
}
