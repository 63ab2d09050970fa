/** Makes the calls of a scenario on a new instance of a service, one after the other. */
import { AsyncLocalStorage } from "node:async_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import type { PlainParameter, PlainService } from "../../../decorators/plainService.ts";
import { replaceHandles, spreadRest } from "../../../decorators/serviceArguments.ts";
import { decodeValue, idsIn, printQuestion } from "../../../runtime/recording/index.ts";
import type { Call, Scenario } from "./scenarios.ts";

export interface Started {
  readonly methods: { readonly [method: string]: (...args: readonly unknown[]) => Promise<unknown> };
  stop(): Promise<void>;
}

export interface Subject {
  readonly service: PlainService;
  /** @param listener Receives each event, in the async context of the call that has caused it. */
  start(args: readonly unknown[], threads: number, listener: (event: Emitted) => void): Promise<Started>;
}

/** The name of an event, and its arguments. */
export type Emitted = readonly unknown[];

type Result = { readonly value: unknown } | { readonly error: string };

export interface Outcome {
  readonly result: Result;
  /** The events that the call has emitted before its reply. */
  readonly events: readonly Emitted[];
  /** Those that its timers and promises have emitted until the end of the run. */
  readonly later: readonly Emitted[];
}

export interface Run {
  /** Of the first calls. There are fewer if one has hung, or if the time was up. */
  readonly outcomes: readonly Outcome[];
  /** The call that has neither returned nor thrown. */
  readonly hung: Call | undefined;
  /** The duration of the slowest call, in milliseconds. */
  readonly slowest: number;
}

export interface RunSettings {
  readonly threads: number;
  /** The milliseconds to wait before each call. */
  readonly pause?: number;
  /** The milliseconds after which it makes no further call. */
  readonly budget?: number;
  /** The milliseconds for which it waits for a call. */
  readonly patience: number;
}

export async function runScenario(subject: Subject, scenario: Scenario, settings: RunSettings): Promise<Run> {
  const { threads, pause = 0, budget = Infinity, patience } = settings;
  const { service } = subject;
  const eventsOfCall = new AsyncLocalStorage<Emitted[]>();
  const listener = (event: Emitted): void => void eventsOfCall.getStore()?.push(event);
  const started = await subject.start(withStandIns(scenario.args, service.parameters, scenario), threads, listener);
  const outcomes: Outcome[] = [];
  const drawn = { first: new Map<unknown, unknown>(), repeated: new Map<unknown, unknown>() };
  let [spent, slowest] = [0, 0];
  for (const call of scenario.calls) {
    if (spent > budget && call.isRepeated !== true) break;
    if (pause > 0) await sleep(pause);
    const ids = call.isRepeated === true ? drawn.repeated : drawn.first;
    const args = withStandIns(
      replaceIds(call.args, ids) as unknown[],
      service.methods[call.method]?.parameters ?? [],
      scenario,
    );
    const begun = performance.now();
    const emitted: Emitted[] = [];
    const result = await within(patience, eventsOfCall.run(emitted, resultOf, started, call.method, args));
    if (result === undefined) {
      // Stopping waits for the call too.
      started.stop().catch(() => undefined);
      return { outcomes, hung: call, slowest };
    }
    const duration = performance.now() - begun;
    [spent, slowest] = [spent + duration, Math.max(slowest, duration)];
    const events = emitted.splice(0);
    const { kind } = service.methods[call.method]?.route ?? {};
    // The events of different keys have no order.
    const hasOneKey = kind === "key" || kind === "any";
    outcomes.push(hasOneKey ? { result, events, later: emitted } : { result, events: sorted(events), later: [] });
    const actual = "value" in result ? idsIn(result.value) : [];
    for (const [index, id] of call.ids.entries()) if (!ids.has(id)) ids.set(id, actual[index] ?? id);
  }
  await within(
    patience,
    started.stop().catch(() => undefined),
  );
  return { outcomes, hung: undefined, slowest };
}

function sorted(events: readonly Emitted[]): readonly Emitted[] {
  const texts = events.map((event) => ({ event, text: inspect(event, { depth: null }) }));
  return texts.sort((a, b) => (a.text < b.text ? -1 : 1)).map(({ event }) => event);
}

async function resultOf({ methods }: Started, method: string, args: readonly unknown[]): Promise<Result> {
  try {
    return { value: await methods[method]?.(...args) };
  } catch (error) {
    return { error: String(error) };
  }
}

function within<T>(milliseconds: number, work: Promise<T>): Promise<T | undefined> {
  const { promise: expired, resolve } = Promise.withResolvers<undefined>();
  const timer = setTimeout(resolve, milliseconds, undefined);
  return Promise.race([work, expired]).finally(() => clearTimeout(timer));
}

/** Copies plain data, with the ids that this run has drawn in place of the recorded ones. */
function replaceIds(value: unknown, ids: ReadonlyMap<unknown, unknown>, outer: readonly unknown[] = []): unknown {
  if (typeof value !== "object" || value === null || outer.includes(value)) return ids.get(value) ?? value;
  const inner = (part: unknown): unknown => replaceIds(part, ids, [...outer, value]);
  if (Array.isArray(value)) return value.map(inner);
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, inner(part)]));
}

/** Gives each handle an object that only repeats recorded answers. It has no state, so the order of its calls does not matter. */
function withStandIns(
  args: readonly unknown[],
  parameters: readonly PlainParameter[],
  { answers }: Scenario,
): readonly unknown[] {
  const answer = (method: string, given: readonly unknown[]): unknown => {
    const known = answers.filter((recorded) => recorded.method === method);
    const question = printQuestion(given);
    const found = known.find((recorded) => recorded.question === question) ?? known[0];
    return found && decodeValue(found.value);
  };
  return replaceHandles(parameters, spreadRest(parameters, args), (_, handle) => {
    const standIn =
      (method: string) =>
      (...given: unknown[]): unknown =>
        handle[method] === "promise" ? Promise.resolve(answer(method, given)) : undefined;
    return "" in handle ? standIn("") : Object.fromEntries(Object.keys(handle).map((name) => [name, standIn(name)]));
  });
}
