/** Runs the role of a program without the runtime, in V8 or in the reference interpreter. */
import { transformSync } from "@swc/core";
import { createHash, createHmac, randomBytes, randomInt, randomUUID, timingSafeEqual } from "node:crypto";
import { Counter, GrowMap, GrowSet, MaxReg, Once, Tally, injective, pure } from "riven";
import type { IrProgram } from "../../../plugin/core/ir/ir.ts";
import { Halt, run, type RunOptions } from "../../support/core/interpreter.ts";
import { printGraph } from "../../support/printGraph.ts";
import { compileWithContinuations, continues, runContinuations, takeInterval } from "./continuations.ts";
import { CLIENTS, fileOf, INTERVAL, type FuzzedProgram, type Message } from "./printProgram.ts";
import type { Recorder } from "./recorder.ts";

export type Fields = Record<string, unknown>;

/** Evaluates a program's module anew, and returns a function that evaluates the name of one of its declarations. */
export type Engine = (riven: Fields, console: object) => (name: string) => unknown;

/** A send. A journal's `append` and a timer's `set` and `clear` count as messages too; `to` is then the timer's key. */
export interface Sent {
  readonly message: string;
  readonly to: string;
  readonly site: unknown;
  /** The `value` of the payload, by `printGraph`: exactly, and as a tree. */
  readonly value: string;
  readonly tree: string;
}

export interface Step {
  readonly sends: readonly Sent[];
  /** The printed exception. */
  readonly thrown: string | undefined;
}

/** The activation has run out of iterations or of a resource, which the analysis does not count as an exception. */
class Exhausted extends Error {}

/** An iteration may double a value, so an activation gets only a few. */
const MAX_ITERATIONS = 20;
let iterations = 0;

/** Gives the next call into a program its own budget of iterations. */
export function refuel(): void {
  iterations = 0;
}

function iterate(): void {
  if (++iterations > MAX_ITERATIONS) throw new Exhausted();
}

export function compileFunction(parameters: readonly string[], body: string): (...args: unknown[]) => unknown {
  // oxlint-disable-next-line typescript/no-implied-eval -- V8 is the oracle
  return new Function(...parameters, `"use strict"; ${body}`) as (...args: unknown[]) => unknown;
}

const CRYPTO = { createHash, createHmac, randomBytes, randomInt, randomUUID, timingSafeEqual };

export function inV8({ source }: FuzzedProgram): Engine {
  const script = source
    .replace(/^(import .*)quorum, /m, "$1")
    .replace(/^import (.*), type Ref \} from "riven";/m, "const $1 } = riven;")
    .replace(/^import .*|@(Role|On|After)\(.*?\) /gm, "")
    .replace(/^export /gm, "")
    .replaceAll("/**/", "iterate();");
  const { code } = transformSync(script, { swcrc: false, jsc: { target: "esnext", parser: { syntax: "typescript" } } });
  const evaluate = (continues(source) ? compileWithContinuations : compileFunction)(
    ["riven", "console", "iterate", ...Object.keys(CRYPTO)],
    `${code}; return (name) => eval(name);`,
  );
  return (riven, console) => evaluate(riven, console, iterate, ...Object.values(CRYPTO)) as (name: string) => unknown;
}

export function inInterpreter(program: FuzzedProgram, ir: IrProgram, options: RunOptions = {}): Engine {
  return (riven, console) => {
    const exports = Object.fromEntries(Object.entries(riven).map(([name, value]) => [`riven#${name}`, value]));
    const crypto = Object.entries(CRYPTO).map(([name, value]) => [`node:crypto#${name}`, value] as const);
    const machine = run(ir, { ...options, library: { ...exports, console, ...Object.fromEntries(crypto) } });
    return (name) => machine.global(`${fileOf(program)}#${name}`);
  };
}

const payloads = new Map<string, () => unknown>();

/** Returns a fresh payload. */
export function payloadOf({ payload }: Message): Fields {
  if (payloads.size > 1000) payloads.clear();
  const make = payloads.get(payload) ?? compileFunction([], `return ${payload};`);
  payloads.set(payload, make);
  return make() as Fields;
}

function sent(message: string, to: string, { site, value }: Fields = {}): Sent {
  return { message, to, site, value: printGraph(value), tree: printGraph(value, true) };
}

class Client {
  readonly id: string;
  readonly #sends: Sent[];

  constructor(id: string, sends: Sent[]) {
    this.id = id;
    this.#sends = sends;
  }

  reply(payload: Fields): void {
    this.#send("reply", payload);
  }

  notice(payload: Fields): void {
    this.#send("notice", payload);
  }

  #send(message: string, payload: Fields): void {
    this.#sends.push(sent(message, this.id, payload));
  }
}

class Clients {
  readonly size = CLIENTS.length;
  readonly #sends: Sent[];

  constructor(sends: Sent[]) {
    this.#sends = sends;
  }

  at(id: string): Client {
    return new Client(id, this.#sends);
  }

  [Symbol.iterator](): Iterator<Client> {
    return CLIENTS.map((id) => this.at(id)).values();
  }
}

export const SELF = "server";
const decorator = () => (): undefined => undefined;

export type Loaded = Pick<Instance, "role" | "declaration">;

/** One node, with a module of its own. */
export class Instance {
  role: Fields = {};
  declaration: (name: string) => unknown = () => undefined;
  readonly #engine: Engine;
  readonly #name: string;
  readonly #continues: boolean;
  readonly #recover: ((old: Loaded, fresh: Loaded) => void) | undefined;
  readonly #sends: Sent[] = [];
  #recorder: Recorder | undefined;
  #interval: (() => void) | undefined;

  /** @param recover If given, the node restarts before every activation, and this function transfers its state. */
  constructor(engine: Engine, { name, source }: FuzzedProgram, recover?: (old: Loaded, fresh: Loaded) => void) {
    this.#recover = recover;
    this.#continues = continues(source);
    this.#engine = engine;
    this.#name = name;
    this.#start();
  }

  /** @throws Exhausted */
  deliver(message: Message, recorder?: Recorder): Step {
    this.#recorder = recorder;
    recorder?.attach(this.role);
    const step = this.#activate(message);
    recorder?.detach();
    this.#recorder = undefined;
    return step;
  }

  #start(): void {
    const real = { Counter, GrowMap, GrowSet, MaxReg, Once, Tally, injective, pure };
    const due = {
      set: (_: number, key: string) => void this.#sends.push(sent("set", key)),
      clear: (key: string) => void this.#sends.push(sent("clear", key)),
    };
    const riven = {
      ...real,
      journal: () => Object.freeze({ append: (record: Fields) => void this.#sends.push(sent("append", "", record)) }),
      timers: () => Object.freeze({ due }),
      sink: (target: object) => target,
      After: decorator,
      On: decorator,
      Role: decorator,
      peers: () => new Clients(this.#sends),
      self: () => Object.freeze({ id: SELF }),
    };
    // The analysis may omit the reads that reach only a log. A call looks its method up before it evaluates the arguments.
    const console = new Proxy({}, { get: () => this.#recorder?.forgetReads() ?? (() => undefined) });
    this.declaration = this.#engine(riven, console);
    this.role = new (this.declaration(`Server${this.#name}`) as new () => Fields)();
    this.#interval = takeInterval();
  }

  #activate(message: Message): Step {
    if (this.#recover !== undefined) {
      const { role, declaration } = this;
      refuel();
      this.#start();
      this.#recover({ role, declaration }, this);
    }
    let thrown: string | undefined;
    refuel();
    try {
      const method = message.handler === INTERVAL ? this.#interval : this.role[message.handler];
      (method as (...args: unknown[]) => void).call(
        this.role,
        payloadOf(message),
        new Client(message.from, this.#sends),
      );
    } catch (error) {
      if (error instanceof Halt) throw error;
      if (/call stack|Invalid string length|allocation failed/.test(Error.isError(error) ? error.message : ""))
        throw new Exhausted();
      // Printing a thrown part of the state is not an access of the handler.
      this.#recorder?.detach();
      thrown = printGraph(error);
    }
    if (this.#continues) runContinuations();
    // The program may have caught the exception.
    if (iterations > MAX_ITERATIONS) throw new Exhausted();
    return { sends: this.#sends.splice(0), thrown };
  }
}

export function printStep({ sends, thrown }: Step): string {
  const lines = sends.map(
    ({ message, to, site, value }) => `${message} ${String(site)} to ${JSON.stringify(to)}: ${value}`,
  );
  return [...lines, thrown === undefined ? "returns" : `throws ${thrown}`].join("; ");
}

/** A delivery in V8, which the checks take as the truth. */
export interface Observed extends Step {
  readonly message: Message;
  /** The step and the state after it. */
  readonly text: string;
}

export function printOutcome(instance: Instance, step: Step): string {
  return `${printStep(step)}; state ${printGraph(instance.role)}`;
}

const MAX_STATE_LENGTH = 3000;

/** Delivers the messages, until one is exhausted or the state is large. */
export function observe(engine: Engine, program: FuzzedProgram): readonly Observed[] {
  const instance = new Instance(engine, program);
  const observed: Observed[] = [];
  try {
    for (const message of program.messages) {
      const step = instance.deliver(message);
      const text = printOutcome(instance, step);
      if (text.length > MAX_STATE_LENGTH) break;
      observed.push({ ...step, message, text });
    }
  } catch (error) {
    if (!(error instanceof Exhausted)) throw error;
  }
  return observed;
}
