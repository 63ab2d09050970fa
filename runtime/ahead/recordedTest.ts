/**
 * Tests the author's claims on the calls of a recorded program, and records the pure calls for `replayCalls`. Generated
 * inputs would rarely pass the check of a signature.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { EventEmitter } from "node:events";
import { inspect } from "node:util";
import { isPromise } from "node:util/types";
import type { Recorder } from "../recording/recorder.ts";
import type { CallObserver, DelayedCall, QueueObserver } from "./callQueue.ts";
import { isObject } from "../wire/codec/plainData.ts";
import { describeValues, sharesMemory } from "./describeValues.ts";
import { ObjectSnapshot } from "./objectSnapshot.ts";
import type { PoolComponent } from "./pool.ts";
import type { PredictedFunction } from "./predictedFunction.ts";
import { afterTurn } from "./realTime.ts";
import { digestOfText, recordOperands, type AheadEntry } from "./recordedCalls.ts";
import { encodeOperands } from "./workerProtocol.ts";

/** These bound the size of a recording: the first calls of a function are kept, and then ever fewer. */
const FIRST_RECORDED = 4096;
/** Comparing the instance takes far longer than most handlers. */
const FIRST_COMPARED = 256;

export class RecordedTest implements QueueObserver {
  readonly #components = new Map<PoolComponent, string>();
  readonly #counts = new Map<object, number>();
  readonly #reported = new Set<string>();
  /** For each argument, the number of the latest handler that has received it, and so may have changed it. */
  readonly #received = new WeakMap<object, number>();
  #handled = 0;
  /** The handler whose code is running, also after an `await`. It would slow every promise outside a recording. */
  readonly #activation = new AsyncLocalStorage<{ isOpen: boolean }>();
  /** The waiting calls that handlers have made after an `await`. In plain code, those have run already. */
  readonly #continued = new Set<DelayedCall>();

  constructor(private readonly recorder: Recorder<AheadEntry>) {}

  onNested({ target, receiver }: DelayedCall): void {
    const isOvertaken = (call: DelayedCall): boolean =>
      receiver === undefined ? call.target === target : call.receiver === receiver;
    if ([...this.#continued].some(isOvertaken))
      this.#report(target.name, "a call from inside a handler overtakes one that a handler has made after an await");
  }

  observeCall(call: DelayedCall): CallObserver {
    const { target, receiver, args } = call;
    if (this.#activation.getStore()?.isOpen === true) this.#continued.add(call);
    const { name } = target;
    const named = args.map((arg, index) => [`arguments[${String(index)}]`, arg] as const);
    const isCompared = this.#isSampled(target, FIRST_COMPARED);
    const messages = named.filter(([, arg]) => isObject(arg) && !(arg instanceof EventEmitter));
    const snapshots = messages.map((root) => [root[1] as object, new ObjectSnapshot([root], isData)] as const);
    const calledAfter = this.#handled;
    this.recorder.write({ kind: "handled", name });
    return {
      predict: (run) => {
        const before = new ObjectSnapshot(isCompared ? [["this", receiver], ...named] : []);
        try {
          return run();
        } finally {
          const path = before.findChange();
          if (path !== undefined) this.#report(name, `its predictor changes \`${path}\``);
        }
      },
      handle: (run) => {
        this.#continued.delete(call);
        this.#handled++;
        for (const [arg, snapshot] of snapshots) {
          const path = (this.#received.get(arg) ?? 0) > calledAfter ? undefined : snapshot.findChange();
          if (path !== undefined) this.#report(name, `\`${path}\` changes while the call waits`);
          this.#received.set(arg, this.#handled);
        }
        return this.#activate(run);
      },
      onUncaught: (error) => {
        const text = error instanceof Error ? String(error) : inspect(error);
        this.#report(name, `it throws, and its caller can no longer catch that: ${text}`);
      },
    };
  }

  /** A timer or a socket that a handler has created keeps its context, and is no part of it once it has ended. */
  #activate(run: () => unknown): unknown {
    const activation = { isOpen: true };
    const close = (): void => void (activation.isOpen = false);
    let result: unknown;
    try {
      return (result = this.#activation.run(activation, run));
    } finally {
      if (isPromise(result)) result.then(close, close);
      else afterTurn(close);
    }
  }

  /** Returns the result of a call in place, so that a false claim does not derail the program. */
  call(target: PredictedFunction, operands: readonly unknown[], compute: () => unknown): unknown {
    const { name } = target;
    const given = new Set<object>();
    const before = describeValues(operands, given);
    const encoded = before === undefined ? undefined : encodeOperands(operands);
    const isRecorded = encoded !== undefined && this.#isSampled(target, FIRST_RECORDED);
    const conclude = (first: Outcome, second: Outcome): void => {
      const result = this.#compare(name, first, second, given);
      if (before !== undefined && describeValues(operands) !== before) this.#report(name, "it changes an operand");
      if (!isRecorded) return;
      const component = this.#idOf(target.component);
      this.recorder.write({ kind: "pure", component, name, operands: recordOperands(encoded), result });
    };
    const miss = target.take(operands) === undefined ? (target.lastMiss ?? "") : null;
    this.recorder.write({ kind: "computed", name, miss });
    const [first, second] = [attempt(compute), attempt(compute)];
    if (first.status === "rejected" || !isPromise(first.value)) return (conclude(first, second), valueOf(first));
    const promises = [first.value, second.status === "fulfilled" ? second.value : undefined] as const;
    return Promise.allSettled(promises).then((outcomes) => (conclude(...outcomes), valueOf(outcomes[0])));
  }

  /** Returns the digest of the result, if a worker could supply it. */
  #compare(name: string, first: Outcome, second: Outcome, operands: ReadonlySet<object>): string | null {
    const [own, others] = [new Set<object>(), new Set<object>()];
    const text = first.status === "fulfilled" ? describeValues([first.value], own) : undefined;
    const again = second.status === "fulfilled" ? describeValues([second.value], others) : undefined;
    // A worker notices a part of an operand, and leaves that call to the handler.
    const holdsOperand = !own.isDisjointFrom(operands) || sharesMemory([...operands, ...own]);
    const isShared = !own.isDisjointFrom(others) || sharesMemory([...own, ...others]);
    if (first.status !== second.status || text !== again) this.#report(name, "two calls with equal operands differ");
    else if (isShared && !holdsOperand) this.#report(name, "two calls return the same object");
    return text === undefined ? null : digestOfText(text);
  }

  #isSampled(subject: object, first: number): boolean {
    const count = (this.#counts.get(subject) ?? 0) + 1;
    this.#counts.set(subject, count);
    return count % Math.ceil(count / first) === 0;
  }

  #idOf(component: PoolComponent): string {
    const known = this.#components.get(component);
    if (known !== undefined) return known;
    const { program, imports, file, worker } = component;
    const id = digestOfText(program);
    this.#components.set(component, id);
    this.recorder.write({ kind: "component", id, program, imports, file, worker });
    return id;
  }

  /** Reports the first case of each problem, whatever the text of an error. */
  #report(subject: string, problem: string): void {
    const key = `${subject} ${problem.replace(/[:`][^]*/, "")}`;
    if (!this.#reported.has(key)) this.recorder.write({ kind: "violation", subject, problem });
    this.#reported.add(key);
  }
}

type Outcome = PromiseSettledResult<unknown>;

function attempt(compute: () => unknown): Outcome {
  try {
    return { status: "fulfilled", value: compute() };
  } catch (reason) {
    return { status: "rejected", reason };
  }
}

function valueOf(outcome: Outcome): unknown {
  if (outcome.status === "rejected") throw outcome.reason;
  return outcome.value;
}

/** An instance inside a message, such as a connection, has a life of its own. */
function isData(object: object): boolean {
  const prototype = Object.getPrototypeOf(object) as object | null;
  return prototype === null || Object.getPrototypeOf(prototype) === null || Symbol.iterator in object;
}
