/** Builds model values for tests that need no source text. */
import type {
  Access,
  Effect,
  HandlerBody,
  LocalUse,
  Operand,
  Region,
  ValueFacts,
  WriteOperation,
} from "../../plugin/model/effect.ts";
import type { Column, Field, Handler, HandlerTrigger, Protocol, Role, Shape } from "../../plugin/model/protocol.ts";
import type { Span } from "../../plugin/model/span.ts";
import type { Aspect, Cell, Term } from "../../plugin/model/term.ts";
import { operatorNamed } from "./operators.ts";

let spans = 0;

/** Returns a span that overlaps no earlier one. */
export function freshSpan(): Span {
  spans += 1;
  const start = spans * 10;
  return { file: "protocol.ts", start, end: start + 9, line: spans, column: 1, endLine: spans, endColumn: 10 };
}

export function column(...path: readonly string[]): Term {
  return { kind: "payload", path };
}

export function pure(name: string, ...args: readonly Term[]): Term {
  return { kind: "pure", op: operatorNamed(name, args.length), args, injective: false };
}

/** Returns a new opaque term. All of them have the same id and span, as terms of different handlers may. */
export function opaque(inputs: readonly Term[] | undefined): Term {
  return { kind: "opaque", id: 0, inputs, why: "a loop", span: OPAQUE_SPAN };
}

const OPAQUE_SPAN = freshSpan();

export const sender: Term = { kind: "sender" };

export function cell(field: string, keys: readonly Term[], aspect: Aspect = "value"): Cell {
  return { field, keys, aspect };
}

export function read(field: string, ...keys: readonly Term[]): Access {
  return { cell: cell(field, keys), span: freshSpan() };
}

export interface Write {
  readonly operation: WriteOperation;
  readonly cell: Cell;
}

export function write(field: string, ...keys: readonly Term[]): Write {
  return { operation: "set", cell: cell(field, keys) };
}

export interface HandlerSketch {
  readonly reads?: readonly Access[];
  readonly writes?: readonly Write[];
  /** The message's columns. A bare name denotes a required string column. */
  readonly columns?: readonly (string | Column)[];
  readonly trigger?: HandlerTrigger;
  readonly opaque?: string;
  readonly inexact?: string;
}

export function handler(name: string, sketch: HandlerSketch): Handler {
  const trigger = sketch.trigger ?? { kind: "message", fifo: false };
  const columns = (sketch.columns ?? []).map((one): Column =>
    typeof one === "string" ? { path: [one], type: "string", keyable: true, gives: "string", optional: false } : one,
  );
  const isMessage = trigger.kind === "message";
  return {
    role: "Node",
    name,
    trigger,
    span: freshSpan(),
    nameSpan: freshSpan(),
    payload: isMessage ? { name: "m", type: "Message", span: freshSpan(), columns } : undefined,
    from: isMessage ? { name: "from", type: "Ref<Client>", span: freshSpan(), roles: ["Client"] } : undefined,
    body: body(sketch),
  };
}

function body({ reads = [], writes = [], opaque: why, inexact }: HandlerSketch): HandlerBody {
  const effects = writes.map(({ operation, cell: written }, id): Effect => ({
    kind: "write",
    id,
    span: freshSpan(),
    guard: [],
    reads: [],
    operation,
    cell: written,
    value: undefined,
  }));
  return {
    effects,
    reads,
    opaque: why === undefined ? [] : [{ why, span: freshSpan() }],
    inexact: inexact === undefined ? [] : [{ why: inexact, span: freshSpan() }],
    throws: [],
    root: region(
      "block",
      effects.map(({ id }) => id),
    ),
    members: [...new Set([...reads.map((access) => access.cell.field), ...writes.map((one) => one.cell.field)])],
  };
}

export function region(kind: Region["kind"], effects: readonly number[], more: Partial<Region> = {}): Region {
  return {
    kind,
    span: freshSpan(),
    helper: undefined,
    position: { follows: false, isNested: false, isTail: false, isPinned: false, seesPayload: true },
    effects,
    reads: [],
    throws: [],
    children: [],
    declares: [],
    provides: [],
    names: [],
    uses: [],
    operands: [],
    exits: false,
    assigns: [],
    changes: [],
    mutations: [],
    comparisons: [],
    ...more,
  };
}

export const PRIMITIVE: ValueFacts = { primitive: true, received: true, flat: true };

export function localUse(name: string, more: Partial<LocalUse> = {}): LocalUse {
  return {
    name,
    binding: "variable",
    occurrences: [],
    isReassigned: false,
    columns: undefined,
    columnFacts: [],
    type: "string",
    term: undefined,
    value: PRIMITIVE,
    ...more,
  };
}

export function operand(span: Span, more: Partial<Operand> = {}): Operand {
  return {
    span,
    reads: [],
    throws: undefined,
    throwSites: [],
    uses: [],
    type: "number",
    value: PRIMITIVE,
    conditional: false,
    ...more,
  };
}

/** Builds a field of `depth` nested maps with string keys and number values. */
export function mapField(name: string, depth: number): Field {
  let shape: Shape = { kind: "scalar" };
  let type = "number";
  for (let i = 0; i < depth; i += 1) {
    shape = { kind: "map", value: shape };
    type = `Map<string, ${type}>`;
  }
  return {
    name,
    is: { kind: "state", shape },
    durable: false,
    initial: { kind: "record", spreads: [], fields: {} },
    type,
    span: freshSpan(),
    nameSpan: freshSpan(),
  };
}

export function role(fields: readonly Field[], handlers: readonly Handler[]): Role {
  return {
    name: "Node",
    external: false,
    exported: true,
    file: "protocol.ts",
    span: freshSpan(),
    nameSpan: freshSpan(),
    fields,
    handlers,
    members: [],
    decorators: [],
    foreignDecorators: [],
    opaque: [],
  };
}

export function protocolOf(...roles: readonly Role[]): Protocol {
  return { roles, modules: [] };
}
