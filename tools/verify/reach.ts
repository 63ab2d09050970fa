/**
 * Records which handlers, forwards and partitions the runs reached, so that a pass can state what it did not exercise.
 */
import { inspect } from "node:util";
import {
  APPLICATION_PORT,
  coordinationKind,
  type DeployedInstance,
  type Deployment,
  printInstance,
  resumptionOf,
  roleSchemaOf,
} from "../../runtime/index.ts";
import type { Activation, SimulatedRun } from "../simulator/index.ts";
import type { Branches } from "./branches.ts";
import { describeActivation } from "./describe.ts";

/** Handlers and forwards are named `Role.handler`, partitions `Role/node#component.partition`. */
export interface Reach {
  readonly unreachedHandlers: readonly string[];
  readonly unreachedForwards: readonly string[];
  readonly unreachedPartitions: readonly string[];
  /** Absent unless the loader has probed the modules. */
  readonly branches?: Branches | undefined;
  /** Every handler that ran. */
  readonly handlers: readonly HandlerCount[];
  /** The messages that input validation rejected, and the first reason. Absent when there were none. */
  readonly rejected?: Rejected | undefined;
  /** The handlers that have called a function that a front computes, and whether they have ever taken its result. */
  readonly predictions?: { readonly [handler: string]: boolean };
}

export interface Rejected {
  readonly messages: number;
  readonly example: string;
}

function rejectedIn({ rejections }: SimulatedRun): Rejected | undefined {
  const [example] = rejections;
  return example === undefined ? undefined : { messages: rejections.length, example };
}

function mergeRejected(a: Rejected | undefined, b: Rejected | undefined): Rejected | undefined {
  return a && b ? { ...a, messages: a.messages + b.messages } : (a ?? b);
}

export interface HandlerCount {
  readonly handler: string;
  readonly activations: number;
  /** The number of activations that threw, in both systems. */
  readonly failures: number;
  /** Present if some of these failures have ended only a stage that the handler called. */
  readonly failsInStage?: true;
  /** The number of requests that ended with neither a reply nor an error, as after a crash. Absent if there are none. */
  readonly unanswered?: number;
  /** A description of the first failure, with its payload and error. */
  readonly example?: string;
}

/** Lists the handlers of a deployment as `Role.handler`, except those of the runtime's coordination protocol and of the application's port. */
function handlersOf({ roles, schema }: Deployment): readonly { name: string; kind: "message" | "forward" | "timer" }[] {
  const written = [...roles.values()].filter(({ name }) => name !== APPLICATION_PORT);
  // At run time, the helper methods of a driver look like its handlers.
  const isHelper = (role: string, method: string): boolean => {
    const declared = roleSchemaOf(schema, role);
    return declared?.external === true && !Object.hasOwn(declared.handlers, method);
  };
  return written.flatMap(({ name: role, handlers, timers }) =>
    [
      ...[...handlers.values()]
        .filter(({ name, carries }) => carries === undefined && !isHelper(role, name))
        .map(({ name, internal }) => ({ name, kind: internal ? "forward" : "message" }) as const),
      ...[...timers.keys()].map((name) => ({ name, kind: "timer" }) as const),
    ]
      .filter(({ name }) => coordinationKind(name) === undefined)
      .map(({ name, kind }) => ({ name: `${role}.${name}`, kind })),
  );
}

/** Lists the instances that have worked for an activation. */
export function instancesOf({ cause, fragments }: Activation): readonly DeployedInstance[] {
  const front = cause.kind === "message" ? cause.message.via : undefined;
  return [...(front === undefined ? [] : [front]), ...fragments.map(({ instance }) => instance)];
}

/** Lists the ids of the requests to which a server has sent a result or an error. */
function endedRequests({ activations }: SimulatedRun): ReadonlySet<string> {
  const sent = activations.flatMap(({ fragments }) => fragments).flatMap((fragment) => fragment.sent);
  return new Set(sent.flatMap(({ handler, ask }) => (ask && resumptionOf(handler) ? [ask.id] : [])));
}

export class ReachCounter {
  readonly #deployment: Deployment;
  readonly #ran = new Set<string>();
  readonly #instances = new Set<number>();
  readonly #handlers = new Map<
    string,
    { activations: number; failures: number; failsInStage?: true; unanswered?: number; example?: string }
  >();
  readonly #predictions: Record<string, boolean> = {};

  #rejected: Rejected | undefined;

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
  }

  add(run: SimulatedRun): void {
    this.#rejected = mergeRejected(this.#rejected, rejectedIn(run));
    for (const { event } of run.external)
      if (event.kind === "received") this.#ran.add(`${event.node.role}.${event.message}`);
    for (const name of run.firedAtDrivers) this.#ran.add(name);
    const ended = endedRequests(run);
    for (const activation of run.activations) {
      const { node, handler, fragments, cause } = activation;
      if (coordinationKind(handler) !== undefined) continue;
      const name = `${node.role}.${handler}`;
      const count = this.#handlers.get(name) ?? { activations: 0, failures: 0 };
      this.#handlers.set(name, count);
      this.#ran.add(name);
      // The handler for the timers of a constructor runs only in this form.
      const resumption = resumptionOf(handler);
      if (resumption?.kind === "timer") this.#ran.add(`${node.role}.${resumption.handler}`);
      count.activations++;
      const request = cause.kind === "message" && resumption === undefined ? cause.message.ask : undefined;
      if (request !== undefined && !ended.has(request.id)) count.unanswered = (count.unanswered ?? 0) + 1;
      for (const { wasPredicted } of fragments)
        if (wasPredicted !== undefined)
          this.#predictions[`${node.role}.${resumption?.handler ?? handler}`] ||= wasPredicted;
      const failure = fragments.find((fragment) => fragment.failure !== undefined)?.failure;
      if (failure !== undefined) {
        const failed = this.#handlers.get(`${node.role}.${failure.request ?? handler}`) ?? count;
        const threw = failure.stage === undefined ? "threw" : `its stage ${failure.stage} threw`;
        const outcome = failed === count ? threw : "rejected the request with";
        failed.failures++;
        if (failure.stage !== undefined) failed.failsInStage = true;
        failed.example ??= `${describeActivation(run, activation)} and ${outcome} ${printError(failure.error)}`;
      }
      for (const { number } of instancesOf(activation)) this.#instances.add(number);
      for (const fragment of fragments) {
        if (fragment.handler !== handler) this.#ran.add(`${node.role}.${fragment.handler}`);
      }
    }
  }

  get reach(): Reach {
    const { roles, instances } = this.#deployment;
    const unreached = handlersOf(this.#deployment).filter(({ name }) => !this.#ran.has(name));
    const partitions = instances.filter(({ role, component }) =>
      roles.get(role)?.components.some(({ name, partitions: count }) => name === component && count > 1),
    );
    return {
      unreachedHandlers: unreached.filter(({ kind }) => kind !== "forward").map(({ name }) => name),
      unreachedForwards: unreached.filter(({ kind }) => kind === "forward").map(({ name }) => name),
      unreachedPartitions: partitions.filter(({ number }) => !this.#instances.has(number)).map(printInstance),
      handlers: [...this.#handlers].map(([handler, count]) => ({ handler, ...count })),
      rejected: this.#rejected,
      ...(Object.keys(this.#predictions).length > 0 && { predictions: this.#predictions }),
    };
  }
}

/** Combines the reach of two verifications of the same nodes. */
export function mergeReach(a: Reach, b: Reach): Reach {
  const inBoth = (key: Exclude<keyof Reach, "handlers" | "rejected" | "branches" | "predictions">): readonly string[] =>
    a[key].filter((name) => b[key].includes(name));
  const handlers = new Map(a.handlers.map((count) => [count.handler, count]));
  for (const count of b.handlers) {
    const known = handlers.get(count.handler);
    const activations = count.activations + (known?.activations ?? 0);
    const failures = count.failures + (known?.failures ?? 0);
    const unanswered = (count.unanswered ?? 0) + (known?.unanswered ?? 0);
    handlers.set(count.handler, { ...count, ...known, activations, failures, ...(unanswered > 0 && { unanswered }) });
  }
  const predictions = { ...a.predictions };
  for (const [handler, hasHit] of Object.entries(b.predictions ?? {})) predictions[handler] ||= hasHit;
  return {
    ...(Object.keys(predictions).length > 0 && { predictions }),
    unreachedHandlers: inBoth("unreachedHandlers"),
    unreachedForwards: inBoth("unreachedForwards"),
    unreachedPartitions: inBoth("unreachedPartitions"),
    handlers: [...handlers.values()],
    rejected: mergeRejected(a.rejected, b.rejected),
  };
}

/** Some errors have a code in place of a message. */
function printError(error: unknown): string {
  if (!(error instanceof Error)) return inspect(error, { breakLength: Infinity });
  return "code" in error && error.message === ""
    ? `${String(error)} with the code ${inspect(error.code)}`
    : String(error);
}
