/** Assembles the instructions of one function. */
import { ts } from "ts-morph";
import type {
  BinaryOperator,
  IrFunction,
  Constant,
  Instruction,
  Label,
  Block,
  Slot,
  Temp,
  UnaryOperator,
} from "../../core/ir/ir.ts";
import type { Reason } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import { unwrapped } from "../syntax/references.ts";
import type { Bindings } from "./bindings.ts";
import type { Mentions } from "./mentions.ts";

/** What the functions of one program share. The translations recurse into each other through it. */
export interface Unit {
  readonly bindings: Bindings;
  readonly mentions: Mentions;
  readonly roles: readonly ts.Node[];
  readonly emitters: readonly ts.Node[];
  readonly omitted: ReadonlySet<ts.Node>;
  readonly span: (node: ts.Node) => Span;
  readonly expression: (b: Builder, node: ts.Expression) => Temp;
  readonly defineClass: (b: Builder, node: ts.ClassLikeDeclaration) => Temp;
  /** Returns a function, or the constructor of a class. */
  readonly code: (node: ts.FunctionLikeDeclaration | ts.ClassLikeDeclaration | ts.Decorator) => IrFunction;
}

type Without<T, Key extends string> = T extends unknown ? Omit<T, Key> : never;
type Producer = Extract<Instruction, { readonly to: Temp }>;

/** A `try` whose `finally` must run before control reaches a label that is older than `firstLabel`. */
interface Finalizer {
  readonly firstLabel: Label;
  /** For each such label, the block that is left instead, and the first jump that leaves it. */
  readonly exits: Map<Label, { readonly label: Label; readonly node: ts.Node }>;
}

/** What the code that fills a region returns: the region's result, or nothing. */
// oxlint-disable-next-line typescript/no-invalid-void-type -- accepts callbacks without a `return`
export type Built = Temp | void;

/** The label of the function's body. */
export const RETURN: Label = 0;

/** Each method takes the node whose span the instruction gets. */
export class Builder {
  readonly bindings: Bindings;
  readonly breaks = new Map<ts.Node, Label>();
  readonly continues = new Map<ts.Node, Label>();
  readonly finalizers: Finalizer[] = [];
  /** In a derived constructor, its `super(...)` call and the code that initialises the fields after it. */
  superCall: { readonly node: ts.Node; readonly initialize: (self: Temp) => void } | undefined;
  private body: Instruction[] = [];
  private readonly evaluated = new Set<ts.Node>();
  private temps = 0;
  private labels = RETURN + 1;

  constructor(readonly unit: Unit) {
    this.bindings = unit.bindings;
  }

  temp(): Temp {
    return this.temps++;
  }

  label(): Label {
    return this.labels++;
  }

  emit(node: ts.Node, instruction: Without<Exclude<Instruction, Producer>, "span">): void {
    this.body.push({ ...instruction, span: this.unit.span(node) });
  }

  compute(node: ts.Node, instruction: Without<Producer, "span" | "to">): Temp {
    const to = this.temp();
    this.body.push({
      ...instruction,
      to,
      span: this.unit.span(node),
      ...(this.evaluated.has(node) && { consumes: true }),
    });
    return to;
  }

  /** Collects what `build` emits. If it returns a temporary, that is the region's result. */
  region(build: () => Built): Block {
    const [outer, body] = [this.body, new Array<Instruction>()];
    this.body = body;
    const result = build();
    this.body = outer;
    return typeof result === "number" ? { body, result } : { body };
  }

  /** Emits the instructions of a region that was built ahead. */
  splice(region: Block): void {
    this.body.push(...region.body);
  }

  value(node: ts.Expression): Temp {
    const nodes = [node, unwrapped(node)];
    // The code of a `finally` block is translated more than once.
    for (const form of nodes) this.evaluated.delete(form);
    const value = this.unit.expression(this, node);
    for (const form of nodes) this.evaluated.add(form);
    return value;
  }

  constant(node: ts.Node, value: Constant): Temp {
    return this.compute(node, { op: "const", value });
  }

  unary(node: ts.Node, operator: UnaryOperator, operand: Temp): Temp {
    return this.compute(node, { op: "unary", operator, operand });
  }

  binary(node: ts.Node, operator: BinaryOperator, left: Temp, right: Temp): Temp {
    return this.compute(node, { op: "binary", operator, left, right });
  }

  isNullish(node: ts.Node, value: Temp): Temp {
    return this.compute(node, {
      op: "binary",
      operator: "==",
      left: value,
      right: this.constant(node, undefined),
      consumes: true,
    });
  }

  get(node: ts.Node, slot: Slot): Temp {
    return this.compute(node, { op: "get", slot });
  }

  declare(node: ts.Node, slot: Slot): void {
    if (slot.global === undefined) this.emit(node, { op: "declare", slot });
  }

  initialize(node: ts.Node, slot: Slot, value: Temp): void {
    this.emit(node, { op: "set", slot, value, initializes: true });
  }

  load(node: ts.Node, object: Temp, key: string | number): Temp {
    return this.compute(node, { op: "load", object, key: this.constant(node, key) });
  }

  callLibrary(node: ts.Node, name: string, argument: Temp): Temp {
    return this.compute(node, { op: "call", callee: this.compute(node, { op: "library", name }), args: [argument] });
  }

  closure(node: ts.FunctionLikeDeclaration | ts.ClassLikeDeclaration | ts.Decorator): Temp {
    const { unit } = this;
    return this.compute(node, { op: "closure", code: () => unit.code(node) });
  }

  opaque(node: ts.Node, why: Reason, values: readonly Temp[] = [], mentions = this.unit.mentions.free(node)): Temp {
    const libraries = this.unit.mentions.libraries(node);
    return this.compute(node, { op: "opaque", why, values, mentions, ...(libraries.length > 0 && { libraries }) });
  }

  branch(node: ts.Node, test: Temp, then: () => Built, otherwise: () => Built = () => undefined): Temp {
    return this.compute(node, { op: "if", test, then: this.region(then), otherwise: this.region(otherwise) });
  }

  block(node: ts.Node, build: (label: Label) => Built): Temp {
    const label = this.label();
    return this.compute(node, { op: "block", label, region: this.region(() => build(label)) });
  }

  each(node: ts.Node, iterable: Temp, build: (item: Temp, label: Label) => void): void {
    const [label, item] = [this.label(), this.temp()];
    this.emit(node, { op: "each", label, iterable, item, region: this.region(() => build(item, label)) });
  }

  /** Branches to a label, by way of the `finally` blocks in between. */
  jump(node: ts.Node, target: Label, value?: Temp): void {
    let label = target;
    const finalizer = this.finalizers.at(-1);
    if (finalizer !== undefined && target < finalizer.firstLabel) {
      const exit = finalizer.exits.get(target) ?? { label: this.label(), node };
      finalizer.exits.set(target, exit);
      label = exit.label;
    }
    this.emit(node, value === undefined ? { op: "br", label } : { op: "br", label, value });
  }

  /** Wraps what `build` emits in a `statement`, which itself declares the variables `declared`. */
  statement<T extends Built>(node: ts.Node, declared: readonly Slot[], build: () => T): T {
    if (this.bindings.isLibrary) return build();
    const { body, result } = this.region(build);
    const uses = this.unit.mentions.free(node).filter((slot) => slot.global === undefined && !declared.includes(slot));
    this.emit(node, { op: "statement", body, uses, ...(result !== undefined && { yields: true }) });
    return result as T;
  }
}

/** Names a kind of syntax for a diagnostic: "the await expression". */
export function describe(node: ts.Node): string {
  const names = Object.keys(ts.SyntaxKind).filter((name) => Reflect.get(ts.SyntaxKind, name) === node.kind);
  return `the ${(names[0] ?? "syntax").replaceAll(/\B[A-Z]/g, " $&").toLowerCase()}`;
}
