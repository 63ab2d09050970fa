/**
 * Refusals for state accesses that do not use the routing key.
 *
 * `{ main: { by: "id", into: 2 } }` is refused (RVN301) here, because each partition would have its own `count`:
 *
 *     @Ask() buy(m: { id: string }) { this.seen.add(m.id); return ++this.count; }
 *
 * It is accepted once the number is stored per key:
 *
 *     @Ask() buy(m: { id: string }) { const n = (this.rows.get(m.id) ?? 0) + 1; this.rows.set(m.id, n); return n; }
 *
 * A whole collection gets RVN302, two keys in one handler RVN303, and another key than the routing key RVN304.
 */
import { leavesOf } from "../../../analysis/dependencies/equations.ts";
import { primitiveOfTerm } from "../../../analysis/dependencies/primitives.ts";
import { accessesBy, inferFootprint, type StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { statementAccessing } from "../../../analysis/footprints/origins.ts";
import { MIN_BITS, type DrawBlocker } from "../../../analysis/keys/drawnKeys.ts";
import { isKeyTerm } from "../../../analysis/keys/keyTerms.ts";
import { traceKey } from "../../../analysis/keys/traceKey.ts";
import { shapeAt } from "../../../analysis/monotonicity/terms/locations.ts";
import { isEmpty } from "../../../analysis/replication/partitionedState.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { explainOpaque } from "../../../diagnostics/explainOpaque.ts";
import { hasKind, isSameReason, printReason, reasonParts } from "../../../model/reason.ts";
import { ALIASED, DRAWN, type OpaqueConstruct, type WriteEffect } from "../../../model/effect.ts";
import {
  effectsIn,
  findColumn,
  findHandler,
  findStateField,
  findTimer,
  isFifo,
  shapeOf,
  type Role,
} from "../../../model/protocol.ts";
import { contains, isSameSpan, type Span } from "../../../model/span.ts";
import { cellsRead, sameTerm, termsWithin, writtenKey, type Term } from "../../../model/term.ts";
import type { PartitioningStep } from "../../rule.ts";
import { requestedAt, typeSoleParameter, verbOf } from "../../wording.ts";
import type { RoutingBlocker } from "../chooseKeys.ts";
import { explainColumn } from "./columnRefusals.ts";
import { explainComputed } from "./computedKeyRefusals.ts";
import {
  explainComposite,
  explainFunctionOfKey,
  explainOtherFunction,
  explainTwoForms,
  explainUnknownOwner,
  explainUnreliable,
  otherUse,
} from "./functionRefusals.ts";
import { explainRecovery } from "./recoveryRefusals.ts";
import { quoteKey, refuse, type PartitioningRefusal } from "./refusal.ts";
import { withSharing } from "./sharedValues.ts";

export function refuseKey(step: PartitioningStep, blocker: RoutingBlocker): Diagnostic {
  const access = "access" in blocker ? blocker.access : undefined;
  if (access?.isDrawn === true) return refuse(step, explainInitialInput(access));
  const alias = access && aliasBehind(step.role, access);
  return refuse(
    step,
    alias === undefined ? withPathOfKey(step, blocker, explain(step, blocker)) : explainAlias(step.role, alias),
  );
}

/** The blockers for which the code that yields the key must change, and not the access. */
const LOST_KEYS: ReadonlySet<RoutingBlocker["kind"]> = new Set(["derived", "from-state", "unknown", "other-function"]);

/** Shows how the key of a refused access has reached it, and marks the place where the key of the message is lost. */
function withPathOfKey(
  { role }: PartitioningStep,
  blocker: RoutingBlocker,
  refusal: PartitioningRefusal,
): PartitioningRefusal {
  if (!("access" in blocker && "key" in blocker) || blocker.kind === "column") return refusal;
  const { access, key } = blocker;
  const body = findHandler(role, access.handler)?.body;
  const isAtAccess = refusal.path === undefined && isSameSpan(refusal.span, access.span);
  const steps = body !== undefined && isAtAccess ? traceKey(body, access, key) : [];
  const [origin] = steps;
  if (origin === undefined) return refusal;
  const use = { what: `this uses it as a key of \`${access.cell.field}\``, span: access.span };
  if (LOST_KEYS.has(blocker.kind)) return { ...refusal, span: origin.span, path: [...steps, use] };
  return { ...refusal, path: [{ what: "the key comes from here", span: origin.span }, ...steps.slice(1), use] };
}

/**
 * Finds the use of a second path that is to blame for an access without a key. After `users.set(m.id, this.blank)`, a
 * change to one user's entry counts as a write to `blank`, which would otherwise be a constant that needs no key.
 */
function aliasBehind(role: Role, access: StateAccess): StateAccess | undefined {
  if (access.isAliased === true) return access;
  const writes = role.handlers
    .flatMap((handler) => inferFootprint(role, handler).accesses)
    .filter(({ cell, write }) => write !== undefined && cell.field === access.cell.field);
  return writes.every(({ isAliased }) => isAliased === true) ? writes[0] : undefined;
}

export function explainInitialInput({ handler, span }: StateAccess): PartitioningRefusal {
  return {
    code: "RVN301",
    summary: `\`${handler}\` uses an input of the constructor`,
    span,
    label: `this is ${printReason(DRAWN)}`,
    scenario: ["each partition would run the constructor, and could obtain its own value, where the original has one."],
    help: "pass the value to the constructor in a parameter without a default.",
  };
}

export function refuseOpaquePartitioning(
  step: PartitioningStep,
  { handler, span, ...opaque }: OpaqueConstruct & { readonly handler: string },
): Diagnostic {
  const { fix, ...location } = explainOpaque(
    { ...opaque, span },
    `Riven cannot analyse ${reasonParts(opaque.why).what}`,
  );
  // Every handler's footprint repeats the opaque constructs of its role, so the handler may not be at fault.
  const isOfRole = step.role.opaque.some((own) => isSameReason(own.why, opaque.why) && isSameSpan(own.span, span));
  const user = isOfRole ? "a handler" : `\`${handler}\``;
  const refusal: PartitioningRefusal = {
    code: "RVN315",
    summary: `\`${isOfRole ? step.role.name : handler}\` contains code that Riven cannot analyse`,
    ...location,
    scenario: [
      `this code may access any entry, including one on another partition, where ${user} would miss it or create a duplicate.`,
    ],
    help: `${fix}.`,
  };
  return refuse(step, refusal, requestedAt(step.request, "the partitioning"));
}

/** Refuses a component in which no message has a routing key. */
export function refuseMissingKey(step: PartitioningStep): Diagnostic {
  const refusal: PartitioningRefusal = {
    code: "RVN305",
    summary: "no message has a column to route by",
    span: step.request ?? step.role.nameSpan,
    label: "only the first partition would be used",
    scenario: [
      `every message to \`${step.component}\` would go to partition 0, and the other partitions would stay idle.`,
    ],
    help: "add a key column to the messages.",
  };
  return refuse(step, refusal, []);
}

function explain(step: PartitioningStep, blocker: RoutingBlocker): PartitioningRefusal {
  switch (blocker.kind) {
    case "out-of-scope":
      return explainOutOfScope(blocker);
    case "fragments":
      return explainFragments(blocker);
    case "column":
      return explainColumn(step, blocker);
    case "timer":
      return explainNested(step, blocker.access) ?? explainMessageless(blocker);
    case "keyless":
      return (
        explainUnkeyedTimer(step, blocker.access) ??
        explainShapeless(step, blocker.access) ??
        explainKeyless(step, blocker.access)
      );
    case "whole":
      return explainUnkeyedTimer(step, blocker.access) ?? explainWhole(step, blocker);
    case "drawn":
      return explainDrawn(blocker);
    case "recovery":
      return explainRecovery(blocker);
    case "two-keys":
      return explainTwoKeys(step, blocker);
    case "other-key":
      return explainShapeless(step, blocker.access) ?? explainOtherKey(step, blocker);
    case "derived":
    case "from-state":
    case "per-element":
    case "unknown":
      return explainWholePayload(step, blocker.access) ?? explainComputed(step, blocker);
    case "constant":
      return explainNested(step, blocker.access) ?? explainComputed(step, blocker);
    case "composite":
      return explainComposite(step, blocker);
    case "other-function":
      return explainShapeless(step, blocker.access) ?? explainOtherFunction(blocker);
    case "two-forms":
      return explainTwoForms(blocker);
    case "unreliable":
      return explainUnreliable(step, blocker);
    case "owner-unknown":
      return explainUnknownOwner(blocker);
  }
}

function explainOutOfScope({
  forward,
  key: route,
}: Extract<RoutingBlocker, { kind: "out-of-scope" }>): PartitioningRefusal {
  const key = quoteKey(route);
  return {
    code: "RVN305",
    summary: `the forward from \`${forward.handler}\` lacks the routing key`,
    route,
    span: forward.region,
    label: `${key} is not in scope in this moved statement`,
    scenario: [
      `\`${forward.handler}\` would forward this statement without ${key}, so it could not choose a partition.`,
    ],
    help: `pass ${key} to the helper that contains this statement, or partition by a column that the statement uses.`,
  };
}

function explainFragments({ handler, key, send }: Extract<RoutingBlocker, { kind: "fragments" }>): PartitioningRefusal {
  return {
    code: "RVN320",
    summary: `senders of \`${handler}\` may see only a part of its key`,
    span: send.span,
    label: `${quoteKey(key)} is taken from a collection that lists the sender's entries`,
    scenario: [
      `each partition of the sender would compute ${quoteKey(key)} from its own entries. The fragments of one message would reach different partitions, and never be merged.`,
    ],
    help: "route the message by a column outside that collection.",
  };
}

/** Returns undefined unless the access is to a one-shot timer. */
function explainUnkeyedTimer({ role }: PartitioningStep, access: StateAccess): PartitioningRefusal | undefined {
  const name = findTimer(role, access.cell.field)?.timer;
  if (name === undefined) return undefined;
  const fires = findHandler(role, access.handler)?.trigger.kind === "after";
  return {
    code: "RVN301",
    summary: `the timer \`${name}\` has no key`,
    span: access.span,
    label: fires ? `this handler takes no key from \`${name}\`` : `this uses \`${name}\` without a key`,
    scenario: [
      `each partition would have its own \`${name}\`. Resetting or clearing it on one partition would leave it pending on another, so it could fire twice or after it was cleared.`,
    ],
    help: `set the timer with a key, \`${name}.set(milliseconds, key)\`, and take that key as the parameter of its handler.`,
  };
}

/**
 * Returns undefined unless an access has a key of the message, in a field that is no collection with primitive keys.
 */
function explainShapeless({ role }: PartitioningStep, { cell, span }: StateAccess): PartitioningRefusal | undefined {
  const {
    field,
    keys: [key],
  } = cell;
  if (key === undefined || !isKeyTerm(key) || shapeOf(role, field)?.kind !== "opaque") return undefined;
  const refusal = {
    code: "RVN301",
    summary: `Riven cannot divide \`${field}\` by key`,
    scenario: [`an entry of \`${field}\` under such a key would belong to no partition.`],
  } as const;
  // A key that the handler computes may have lost its declared type.
  const [untyped] = role.handlers.flatMap((handler) =>
    inferFootprint(role, handler).accesses.filter(({ cell: written, write }) => {
      const [stored] = written.field === field && (write === "set" || write === "add") ? written.keys : [];
      return stored !== undefined && stored.kind !== "payload" && primitiveOfTerm(handler, stored) === "unknown";
    }),
  );
  const is = findStateField(role, field)?.is;
  if (untyped !== undefined && is?.kind === "state" && is.hasObjectKeys === true)
    return {
      ...refusal,
      span: untyped.span,
      label: `Riven cannot show that ${untyped.cell.keys.length > 1 ? `the key under which \`${field}\` holds this` : "this key"} is a string or a number, whatever its declared type is`,
      help: "take the key from the message itself, and not from a copy, a cast or parsed JSON.",
    };
  return {
    ...refusal,
    span,
    label: `\`${field}\` may have objects as keys, or may be something other than one kind of collection`,
    help: `declare \`${field}\` as a collection whose keys are strings or numbers, and give the same type to the source of each key: a parameter, or the result of a \`pure\` function.`,
  };
}

function explainDrawn({ access, reason }: DrawBlocker): PartitioningRefusal {
  const { field } = access.cell;
  const { label, help } = {
    weak: {
      label: `this key is not one random id of at least ${String(MIN_BITS)} bits`,
      help: 'draw the id with `randomUUID()`, or with `randomBytes(16).toString("hex")`.',
    },
    "other-input": {
      label: "this key has a second input beside its random id, such as the time",
      help: "use the random id alone, or with a constant prefix, and store the other part in the entry.",
    },
    "not-the-key": {
      label: `the partition of this entry is not decided by the id alone`,
      help: `use the whole id, unshortened, as the key of \`${field}\`, and partition by that key alone.`,
    },
    "two-forms": {
      label: "the handler also uses a random id in another form",
      help: `use the id in one form for all entries that \`${access.handler}\` creates.`,
    },
  }[reason];
  return {
    code: "RVN190",
    summary: `\`${field}\` has a random key that cannot be placed`,
    span: access.span,
    label,
    scenario: [
      `\`${access.handler}\` could store the entry on partition 0, while messages that name its key go to partition 1 and miss it.`,
    ],
    help,
  };
}

function explainKeyless(step: PartitioningStep, access: StateAccess): PartitioningRefusal {
  const explainAt = (blamed: StateAccess, reader: string): PartitioningRefusal =>
    explainSharedField(step, blamed, reader);
  // An access to an entry lacks a key only because its message has no column to route by.
  return access.cell.keys.some(isKeyTerm) ? explainAt(access, access.handler) : withSharing(step, access, explainAt);
}

export function explainSharedField(
  { role, original }: PartitioningStep,
  access: StateAccess,
  reader: string,
): PartitioningRefusal {
  const { field } = access.cell;
  const isWritten = original.handlers
    .flatMap(effectsIn)
    .some((effect) => effect.kind === "write" && effect.cell.field === field);
  if (!isWritten && findStateField(role, field)?.durable === true)
    return {
      code: "RVN301",
      summary: `\`${field}\` has no key`,
      span: access.span,
      label: "no handler writes this",
      scenario: [`the original reads \`${field}\` from its log, and no single partition could store it.`],
      help: `keep \`${field}\` in a field without \`@Durable()\`.`,
    };
  const kind = shapeOf(role, field)?.kind;
  const counts = (key: Term): boolean => {
    const cells = cellsRead(key).filter((cell) => cell.field === field);
    return (
      cells.length > 0 &&
      cells.every(({ keys, aspect }) => keys.length === 0 && (kind === "scalar" || aspect === "size"))
    );
  };
  const effects = findHandler(role, access.handler)?.body?.effects ?? [];
  // The position at which a list grows is no id that the author has chosen.
  const growsList = ({ cell }: WriteEffect): boolean => kind === "array" && cell.field === field;
  const isCounter = effects.some(
    (effect) => effect.kind === "write" && !growsList(effect) && effect.cell.keys.some(counts),
  );
  const sweeps = effects.some(
    (effect) => effect.kind === "write" && effect.operation === "delete" && (effect.iterations ?? []).length > 0,
  );
  const byKey =
    kind === "map" || kind === "set"
      ? `access single entries of \`${field}\` by the key of the message`
      : `store \`${field}\` per key in a \`Map\`${sweeps ? ", sweep in an `@Every()` method if it only says when to sweep" : ""}`;
  return {
    code: "RVN301",
    summary: `\`${field}\` has no key`,
    span: access.span,
    label: `\`${access.handler}\` ${verbOf(access)} \`${field}\`, which all keys share`,
    scenario: [
      `each partition would have its own \`${field}\`. After a message changes it on partition 0, \`${reader}\` on partition 1 would still see the old value.`,
    ],
    help: `${isCounter ? "if the keys only have to be unique, draw them with `randomUUID()`" : byKey}.`,
  };
}

/** Finds the record of the second path that the object of an access may have. */
function aliasAt(role: Role, access: StateAccess): OpaqueConstruct | undefined {
  const isHere = ({ why, span }: OpaqueConstruct): boolean => hasKind(why, "aliased") && isSameSpan(span, access.span);
  return findHandler(role, access.handler)?.body?.inexact.find(isHere);
}

/**
 * Tests whether a second path is the best explanation of an access. The results of an isolated entry and the bytes of a
 * typed array count as shared too, but have a help of their own.
 */
export function isDueToAlias(role: Role, access: StateAccess): boolean {
  const hasOwnFix = ({ why }: OpaqueConstruct): boolean =>
    reasonParts(why).kind === undefined && reasonParts(why).fix !== undefined;
  const { inexact = [], sequence } = findHandler(role, access.handler)?.body ?? {};
  const constructs = [...inexact, ...(sequence?.inexact ?? [])];
  return role.isolated === undefined && aliasAt(role, access) !== undefined && !constructs.some(hasOwnFix);
}

/** Explains an access that counts against a whole field, because its object may have a second path. */
export function explainAlias(role: Role, access: StateAccess): PartitioningRefusal {
  const { field } = access.cell;
  const construct = aliasAt(role, access) ?? { why: ALIASED, span: access.span };
  const { fix, ...location } = explainOpaque(
    construct,
    "this object is mutable, and may be stored in more than one place",
  );
  return {
    code: "RVN302",
    summary: `\`${access.handler}\` ${verbOf(access)} \`${field}\` through an object that may be shared`,
    ...location,
    scenario: [
      "each partition would have its own copy of the object. A change on partition 0 would not show on partition 1.",
    ],
    help: `${fix}.`,
  };
}

function explainWhole(
  { role }: PartitioningStep,
  { access, keyed }: Extract<RoutingBlocker, { kind: "whole" }>,
): PartitioningRefusal {
  const { field } = access.cell;
  if (isPresenceTest(role, access))
    return {
      code: "RVN302",
      summary: `\`${field}\` may be missing`,
      span: access.span,
      label: `whether \`${field}\` exists is shared by all keys`,
      scenario: [`\`${access.handler}\` behaves differently while \`${field}\` is \`undefined\` or \`null\`.`],
      help: `give \`${field}\` an empty collection as its initial value, and assign it nothing but collections.`,
    };
  // Such a handler could run on every partition, but for its access to one entry.
  const handler = findHandler(role, access.handler);
  const effects = effectsIn(handler);
  const isLoop = effects.some(({ iterations }) => iterations !== undefined && iterations.length > 0);
  // An eviction depends on the size, so a handler of its own could not run on every partition either.
  const empties = ({ guard, value }: WriteEffect): boolean =>
    guard.length === 0 && (value === undefined || isEmpty(value));
  const isReset = effects.some((effect) => effect.kind === "write" && effect.cell === access.cell && empties(effect));
  const single = accessesBy(role, access.handler).find(({ cell }) =>
    isReset
      ? ["payload", "literal"].includes(cell.keys[0]?.kind ?? "")
      : cell.field !== field && cell.keys[0]?.kind === "payload",
  );
  const tie = isLoop || isReset ? single : undefined;
  const isQuery =
    handler?.trigger.kind === "message" &&
    handler.trigger.replies === true &&
    accessesBy(role, access.handler).every(
      ({ cell, write }) => write === undefined && cell.keys[0]?.kind !== "payload",
    );
  const fix = tie
    ? `split \`${access.handler}\` into one handler for ${isLoop ? "the loop" : "the whole collection"} and one for the single entry`
    : helpForWhole(access, keyed, isQuery);
  return {
    code: "RVN302",
    summary: `\`${access.handler}\` ${verbOf(access)} all of \`${field}\``,
    span: access.span,
    label: "this involves the entries of every partition",
    related: [
      { message: `\`${keyed.handler}\` accesses \`${field}\` by key here`, span: keyed.span },
      ...(tie ? [{ message: `this access ties \`${access.handler}\` to one partition`, span: tie.span }] : []),
    ],
    scenario: [
      `each partition would hold only some entries of \`${field}\`. On partition 0, \`${access.handler}\` would miss the entries on partition 1.`,
    ],
    help: `${fix}.`,
  };
}

function helpForWhole({ handler, cell, write }: StateAccess, keyed: StateAccess, isQuery: boolean): string {
  if (write === "set") return `change single entries instead of assigning \`${cell.field}\``;
  if (keyed.handler === handler) return `let \`${handler}\` use nothing of \`${cell.field}\` but the entry for its key`;
  const byKey = `access one entry of \`${cell.field}\` by its key`;
  return isQuery && cell.aspect !== "size" ? `${byKey}, or only return a count or a sorted list of its entries` : byKey;
}

/** Tests for the read of a collection that may be missing, within an access to one of its entries. */
function isPresenceTest(role: Role, { cell, handler, span, write }: StateAccess): boolean {
  const shape = shapeOf(role, cell.field);
  const initial = findStateField(role, cell.field)?.initial;
  const mayBeMissing = initial?.kind === "literal" || (shape?.kind !== "opaque" && shape?.optional === true);
  const isEntry = (access: StateAccess): boolean =>
    access.cell.field === cell.field && access.cell.keys.length > 0 && contains(access.span, span);
  const isPlainRead = write === undefined && cell.aspect === "value" && cell.keys.length === 0;
  return mayBeMissing && isPlainRead && accessesBy(role, handler).some(isEntry);
}

function explainTwoKeys(
  { role }: PartitioningStep,
  { access, key, other }: Extract<RoutingBlocker, { kind: "two-keys" }>,
): PartitioningRefusal {
  // If one helper makes both accesses, then its calls differ.
  const body = isSameSpan(access.span, other.span) ? findHandler(role, access.handler)?.body : undefined;
  const statementOf = ({ cell, span }: StateAccess): Span => (body && statementAccessing(body, cell)) ?? span;
  return {
    code: "RVN303",
    summary: `\`${access.handler}\` uses two different keys`,
    span: statementOf(access),
    label: `this access uses the key ${quoteKey(key)}`,
    related: [{ message: "this access uses a different key", span: statementOf(other) }],
    scenario: [
      `\`${access.handler}\` runs on one partition, but the entry of \`${access.cell.field}\` for ${quoteKey(key)} may live on another. The handler would miss that entry or create a duplicate.`,
    ],
    help: `key all state that \`${access.handler}\` uses by one column, or split it into one message per key if the two updates need not be atomic.`,
  };
}

function explainOtherKey(
  { role, handlers }: PartitioningStep,
  blocker: Extract<RoutingBlocker, { kind: "other-key" }>,
): PartitioningRefusal {
  const { access, key, route, other } = blocker;
  const { field } = access.cell;
  const [actual, routed] = [quoteKey(key), quoteKey(route)];
  if (leavesOf(route).every((leaf) => sameTerm(leaf, key))) return explainFunctionOfKey(role, blocker);
  const isOrdered =
    route.kind === "sender" && role.handlers.some((handler) => handlers.includes(handler.name) && isFifo(handler));
  const isOptional =
    key.kind === "payload" && findColumn(findHandler(role, access.handler), key.path)?.optional === true;
  return {
    code: "RVN304",
    summary: `\`${field}\` is keyed by ${actual}`,
    route,
    span: access.span,
    label: `this access uses the key ${actual}, not ${routed}`,
    related: otherUse(other),
    scenario: [
      ...(isOrdered
        ? [`\`@Fifo\` order holds only within a partition, so ordered messages are routed by ${routed}.`]
        : []),
      `two messages to \`${access.handler}\` can agree on ${actual} and differ in ${routed}. They would use the same entry of \`${field}\` on different partitions and miss each other's writes.`,
    ],
    help:
      isOptional && !isOrdered
        ? `make ${actual} required, and partition by it. An optional column cannot route a message.`
        : `make ${routed} the outer key of \`${field}\`, if no two values of ${routed} need the same entry${isOrdered ? ", or remove `@Fifo` if the order does not matter" : ""}.`,
  };
}

/** Only a collection that is a field of its own can be swept, counted or listed on all partitions. */
function explainNested({ role }: PartitioningStep, access: StateAccess): PartitioningRefusal | undefined {
  const { field, keys } = access.cell;
  const path = keys.flatMap((key) => writtenKey(key) ?? []);
  const kind = shapeOf(role, field)?.kind === "record" ? shapeAt(role, access.cell)?.kind : undefined;
  const isNamedProperty = path.length > 0 && path.length === keys.length;
  if (!isNamedProperty || (kind !== "map" && kind !== "set")) return undefined;
  // A read of the property alone, or an assignment to it, does not visit the entries.
  if (access.cell.aspect === "value" && access.write !== "clear") return undefined;
  const collection = `\`${[field, ...path].join(".")}\``;
  return {
    code: "RVN302",
    summary: `\`${access.handler}\` ${verbOf(access)} all of ${collection}`,
    span: access.span,
    label: "this involves the entries of every partition",
    scenario: [
      `a handler can run on every partition only if the collection is a field of the role, or of a helper object. Riven treats \`${field}\` as one value, as it does a record that has a getter or a second reference, or that a handler uses as a whole.`,
    ],
    help: `make ${collection} a field of its own.`,
  };
}

/** A sole parameter of an unknown type counts as the payload, although the author may mean it as the key. */
function explainWholePayload(
  { role }: PartitioningStep,
  { cell, handler, span }: StateAccess,
): PartitioningRefusal | undefined {
  const { payload } = findHandler(role, handler) ?? {};
  const isWhole = (term: Term): boolean => term.kind === "payload" && term.path.length === 0;
  if (payload?.columns.length !== 0 || !cell.keys.flatMap((key) => termsWithin(key)).some(isWhole)) return undefined;
  if (!cell.keys.some(isWhole))
    return {
      code: "RVN310",
      summary: "a routing key must be computed from primitives",
      span,
      label: `this key is computed from \`${payload.name}\`, which has type \`${payload.type}\``,
      scenario: ["senders choose the partition, and they evaluate only functions of primitive columns."],
      help: `compute the key in the caller, and pass it in a parameter of its own. Otherwise, ${typeSoleParameter(payload.name)}`,
    };
  return {
    code: "RVN310",
    summary: "a routing key must be a primitive",
    span,
    label: `\`${payload.name}\` has type \`${payload.type}\``,
    scenario: [
      `two messages to \`${handler}\` can carry equal but distinct objects, so they have no well-defined partition.`,
    ],
    help: typeSoleParameter(payload.name),
  };
}

function explainMessageless({ access, other }: Extract<RoutingBlocker, { kind: "timer" }>): PartitioningRefusal {
  const { field } = access.cell;
  return {
    code: "RVN334",
    summary: `\`${access.handler}\` has no message to take a key from`,
    span: access.span,
    label: `this ${verbOf(access)} \`${field}\`, whose entries would be on several partitions`,
    related: otherUse(other),
    scenario: [
      `\`${access.handler}\` would run only on partition 0, so it would never expire, retry or initialise the entries on other partitions.`,
    ],
    help: `treat each entry independently, in a loop over \`${field}\` in an \`@Every\` handler, and use the key of that loop without converting it.`,
  };
}
