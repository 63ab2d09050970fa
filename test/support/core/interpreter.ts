/**
 * The reference interpreter of the IR. Values are real JavaScript values, and closures are real functions. A row of the
 * class `model` runs through its desugared IR, and every other row runs natively.
 *
 * A closure captures only the slots that its `Code.mentions` lists, so an omission there halts the run.
 */
import { printReason } from "../../../plugin/model/reason.ts";
import type {
  Arguments,
  IrFunction,
  Instruction,
  Label,
  IrProgram,
  Block,
  Slot,
  Temp,
} from "../../../plugin/core/ir/ir.ts";
import { findRow, ROWS } from "../../../plugin/core/library/table.ts";
import { BINARY, UNARY } from "./operators.ts";
import { defineOwn, PRIMITIVES } from "./primitives.ts";

export interface RunOptions {
  /** Library values by name, such as `ambient#log` or `riven#peers`. They take precedence over the globals. */
  readonly library?: Readonly<Record<string, unknown>>;
  /** Sees each instruction before it runs. To seed a fault, it returns a replacement, or "skip". */
  readonly intercept?: (instruction: Instruction) => Instruction | "skip" | undefined;
  /** Sees the result of each instruction that completes normally. */
  readonly observe?: (instruction: Instruction, result: unknown) => void;
  /** Runs modelled rows natively too, which tells a fault in a model from a fault in desugaring. */
  readonly native?: boolean;
  /** The number of instructions after which the run halts. @defaultValue 1,000,000 */
  readonly maxSteps?: number;
}

export interface Machine {
  /** Returns the value of a global slot, which may also be given by its `global` name. */
  readonly global: (slot: Slot | string) => unknown;
  /** Returns the function for a code that mentions only global slots. */
  readonly closure: (code: IrFunction) => unknown;
}

/** Ends a run that has no meaning: it met `opaque`, malformed IR or the step limit. The program cannot catch it. */
export class Halt extends Error {}

/** Evaluates the modules of a program. Throws what they throw. */
export function run(program: IrProgram, options: RunOptions = {}): Machine {
  const interpreter = new Interpreter(program, options);
  for (const code of program.modules) interpreter.invoke(code, new Map(), undefined, []);
  return { global: (slot) => interpreter.global(slot), closure: (code) => interpreter.closure(code, new Map()) };
}

/** Has no `value` while it is uninitialised. */
type Binding = { value?: unknown };
type Bindings = Map<Slot, Binding>;
type Callable = (this: unknown, ...args: unknown[]) => unknown;
type Indexed = Record<PropertyKey, unknown>;

interface Frame {
  readonly bindings: Bindings;
  readonly temps: unknown[];
}

/** How a region ended: by a branch to `label`, or normally without one. */
interface Completion {
  readonly label?: Label;
  readonly value: unknown;
}

function nativeValue(name: string): unknown {
  return name.split(".").reduce<unknown>((owner, key) => (owner as Indexed | undefined)?.[key], globalThis);
}

/** The models that are generators or getters, or whose primitives only the analysis can execute. */
const ONLY_NATIVE = /^(new )?(Iterator|WeakSet|Intl)\b/;

/** The names of the rows that may run a model, by their native function. */
const MODELLED = new Map<unknown, string>(
  [...ROWS]
    .filter(([, row]) => row.class === "model" || (row.class === "pure" && row.withCallback !== undefined))
    .filter(([name]) => !ONLY_NATIVE.test(name))
    .map(([name]) => [nativeValue(name), name] as const)
    .filter(([value]) => value !== undefined),
);

/** Returns the model for a call. A row applies only to a receiver of its own kind. */
function modelOf(callee: unknown, receiver: unknown, args: readonly unknown[]): string | undefined {
  const name = MODELLED.get(callee);
  const row = name === undefined ? undefined : findRow(name);
  if (name === undefined || row === undefined) return undefined;
  const [owner = "", member] = name.split(".prototype.");
  if (member !== undefined && !(Object(receiver) instanceof (nativeValue(owner) as ObjectConstructor)))
    return undefined;
  if (row.class !== "pure") return name;
  return args.some((arg) => typeof arg === "function") ? row.withCallback : undefined;
}

class Interpreter {
  private readonly globals: Bindings = new Map();
  private steps = 0;

  constructor(
    private readonly program: IrProgram,
    private readonly options: RunOptions,
  ) {}

  global(wanted: Slot | string): unknown {
    const found = [...this.globals].find(([slot]) => slot === wanted || slot.global === wanted);
    if (found === undefined) throw new Halt(`There is no global slot ${JSON.stringify(wanted)}.`);
    return found[1].value;
  }

  closure(code: IrFunction, outer: Bindings): unknown {
    const captured: Bindings = new Map(code.mentions.map((slot) => [slot, this.binding(outer, slot)]));
    const invoke = (self: unknown, args: unknown[], target?: unknown): unknown =>
      this.invoke(code, captured, self, args, target);
    if (code.kind === "arrow") return (...args: unknown[]) => invoke(undefined, args);
    if (code.kind === "method") {
      const holder = {
        method(this: unknown, ...args: unknown[]) {
          return invoke(this, args);
        },
      };
      return Reflect.get(holder, "method");
    }
    const constructs = function (this: unknown, ...args: unknown[]): unknown {
      const target: unknown = new.target;
      if (code.kind !== "function" && target === undefined) throw new TypeError("A class requires `new`.");
      return invoke(this, args, target);
    };
    return Object.defineProperty(constructs, "name", { value: code.name === "(anonymous)" ? "" : code.name });
  }

  invoke(code: IrFunction, captured: Bindings, self: unknown, args: readonly unknown[], target?: unknown): unknown {
    const bindings = new Map(captured);
    if (code.self) bindings.set(code.self, code.kind === "derived" ? {} : { value: self });
    if (code.target) bindings.set(code.target, { value: target });
    code.parameters.forEach((slot, index) => bindings.set(slot, { value: args[index] }));
    if (code.rest) bindings.set(code.rest, { value: args.slice(code.parameters.length) });
    const { value } = this.region(code.region, { bindings, temps: [] });
    if (code.kind !== "derived" || code.self === undefined || Object(value) === value) return value;
    if (value !== undefined) throw new TypeError("A derived constructor may only return an object or undefined.");
    return this.initialized(bindings, code.self).value;
  }

  private binding(bindings: Bindings, slot: Slot): Binding {
    if (slot.global !== undefined && !this.globals.has(slot)) this.globals.set(slot, {});
    const binding = (slot.global === undefined ? bindings : this.globals).get(slot);
    if (binding === undefined) throw new Halt(`The slot ${slot.name} is not in scope.`);
    return binding;
  }

  private initialized(bindings: Bindings, slot: Slot): Binding {
    const binding = this.binding(bindings, slot);
    if (!("value" in binding)) throw new ReferenceError(`Cannot access ${slot.name} before its initialisation.`);
    return binding;
  }

  private library(name: string): unknown {
    const { library = {} } = this.options;
    if (Object.hasOwn(library, name)) return library[name];
    if (Object.hasOwn(PRIMITIVES, name)) return PRIMITIVES[name];
    if (name.startsWith("$")) return this.closure(this.program.model(name), new Map());
    if (!(name in globalThis)) throw new Halt(`There is no library value ${name}.`);
    return nativeValue(name);
  }

  private call(callee: unknown, receiver: unknown, args: readonly unknown[]): unknown {
    if (callee === Reflect.get(Function.prototype, "call")) return this.call(receiver, args[0], args.slice(1));
    const model = this.options.native === true ? undefined : modelOf(callee, receiver, args);
    if (model !== undefined) return this.invoke(this.program.model(model), new Map(), receiver, args);
    return Reflect.apply(callee as Callable, receiver, args);
  }

  private construct(callee: unknown, args: readonly unknown[], target: unknown): unknown {
    const name = typeof callee === "function" && nativeValue(callee.name) === callee ? `new ${callee.name}` : "";
    const hasModel = findRow(name)?.class === "model" && !ONLY_NATIVE.test(name);
    if (this.options.native !== true && target === callee && hasModel) {
      return this.invoke(this.program.model(name), new Map(), undefined, args);
    }
    return Reflect.construct(callee as Callable, args, target as Callable);
  }

  private region({ body, result }: Block, frame: Frame): Completion {
    return this.sequence(body, frame) ?? { value: result === undefined ? undefined : frame.temps[result] };
  }

  /** Returns the branch that leaves the sequence, if any. */
  private sequence(body: readonly Instruction[], frame: Frame): Completion | undefined {
    for (const original of body) {
      this.count();
      const instruction = this.options.intercept?.(original) ?? original;
      if (instruction === "skip") continue;
      const completion = this.execute(instruction, frame);
      if (completion?.label !== undefined) return completion;
      if (!("to" in instruction)) continue;
      frame.temps[instruction.to] = completion?.value;
      this.options.observe?.(instruction, completion?.value);
    }
    return undefined;
  }

  private count(): void {
    if (++this.steps > (this.options.maxSteps ?? 1_000_000)) throw new Halt("The run exceeds its step limit.");
  }

  private execute(instruction: Instruction, frame: Frame): Completion | undefined {
    const { temps } = frame;
    if (instruction.op === "statement") return this.sequence(instruction.body, frame);
    if (instruction.op === "if") {
      return this.region(temps[instruction.test] ? instruction.then : instruction.otherwise, frame);
    }
    if (instruction.op === "br") {
      return {
        label: instruction.label,
        value: instruction.value === undefined ? undefined : temps[instruction.value],
      };
    }
    if (instruction.op === "block") {
      const completion = this.region(instruction.region, frame);
      return completion.label === instruction.label ? { value: completion.value } : completion;
    }
    if (instruction.op === "loop" || instruction.op === "each") {
      for (const item of instruction.op === "each" ? (temps[instruction.iterable] as Iterable<unknown>) : forever()) {
        this.count();
        if (instruction.op === "each") temps[instruction.item] = item;
        const completion = this.region(instruction.region, frame);
        if ((completion.label ?? instruction.label) !== instruction.label) return completion;
      }
      return undefined;
    }
    if (instruction.op !== "try") return { value: this.compute(instruction, frame) };
    try {
      return this.region(instruction.region, frame);
    } catch (error) {
      if (error instanceof Halt) throw error;
      temps[instruction.caught] = error;
      return this.region(instruction.handler, frame);
    }
  }

  private compute(step: Straight, { bindings, temps }: Frame): unknown {
    const value = (temp: Temp | undefined): unknown => (temp === undefined ? undefined : temps[temp]);
    const object = (temp: Temp): Indexed => temps[temp] as Indexed;
    const key = (temp: Temp): PropertyKey => temps[temp] as PropertyKey;
    const list = (args: Arguments): unknown[] =>
      "spread" in args ? (temps[args.spread] as unknown[]) : args.map(value);
    switch (step.op) {
      case "const":
        return step.value;
      case "unary":
        return UNARY[step.operator](value(step.operand) as number);
      case "binary":
        return BINARY[step.operator](value(step.left) as number, value(step.right) as number);
      case "template":
        return String.raw({ raw: step.texts }, ...step.holes.map(value));
      case "declare":
        return bindings.set(step.slot, {});
      case "get":
        return this.initialized(bindings, step.slot).value;
      case "set": {
        const binding = step.initializes ? this.binding(bindings, step.slot) : this.initialized(bindings, step.slot);
        return (binding.value = value(step.value));
      }
      case "library":
        return this.library(step.name);
      case "closure":
        return this.closure(step.code(), bindings);
      case "alloc":
        if (step.kind === "array") return [];
        return step.prototype === undefined ? {} : { __proto__: value(step.prototype) };
      case "regexp":
        return new RegExp(step.pattern, step.flags);
      case "load":
        if (step.receiver === undefined) return object(step.object)[key(step.key)];
        return Reflect.get(object(step.object), key(step.key), value(step.receiver));
      case "store":
        return (object(step.object)[key(step.key)] = value(step.value));
      case "define":
        defineOwn(object(step.object), key(step.key), value(step.value), step.hidden !== true);
        return undefined;
      case "accessor": {
        const halves = { get: value(step.getter) as Callable, set: value(step.setter) as Callable };
        const attributes = { ...halves, enumerable: step.hidden !== true, configurable: true };
        return Object.defineProperty(object(step.object), key(step.key), attributes);
      }
      case "append":
        return (value(step.array) as unknown[]).push(value(step.value));
      case "spread":
        spread(object(step.object), Object(value(step.source)) as Indexed, step.except.map(value));
        return undefined;
      case "delete":
        // oxlint-disable-next-line typescript/no-dynamic-delete -- implements the operator
        return delete object(step.object)[key(step.key)];
      case "has":
        return key(step.key) in object(step.object);
      case "class":
        link(object(step.constructs), object(step.prototype), step.base === undefined ? [] : [value(step.base)]);
        return undefined;
      case "call":
        return this.call(value(step.callee), value(step.receiver), list(step.args));
      case "construct":
        return this.construct(value(step.callee), list(step.args), value(step.target ?? step.callee));
      case "throw":
        throw value(step.value);
      case "await":
      case "yield":
        throw new Halt("The reference interpreter cannot suspend.");
      case "opaque":
        throw new Halt(`The program contains ${printReason(step.why)}.`);
    }
  }
}

type Straight = Exclude<Instruction, { readonly op: "statement" | "if" | "br" | "block" | "loop" | "each" | "try" }>;

function* forever(): Iterable<undefined> {
  for (;;) yield undefined;
}

function spread(object: Indexed, source: Indexed, except: readonly unknown[]): void {
  const excluded = except.map((key) => (typeof key === "symbol" ? key : String(key)));
  for (const key of Reflect.ownKeys(source)) {
    if (excluded.includes(key) || !Object.prototype.propertyIsEnumerable.call(source, key)) continue;
    defineOwn(object, key, source[key]);
  }
}

function link(constructs: object, prototype: object, bases: readonly unknown[]): void {
  for (const base of bases) {
    // Throws unless the base is a constructor.
    if (base !== null) Reflect.construct(Object, [], base as Callable);
    Object.setPrototypeOf(prototype, base === null ? null : ((base as Callable).prototype as object));
    if (base !== null) Object.setPrototypeOf(constructs, base as Callable);
  }
  Object.defineProperty(constructs, "prototype", { value: prototype, writable: false });
  defineOwn(prototype, "constructor", constructs, false);
}
