/** Compares the order of promise reactions with V8's, on generated programs that pass through the real loader. */
import * as fc from "fast-check";
import { quorum } from "../../../../decorators/index.ts";
import { Continuations } from "../../../../runtime/parts/async/continuations.ts";
import { ASYNC_GLOBALS } from "../../../../runtime/parts/async/hostedTimers.ts";
import { HostScope } from "../../../../runtime/host/scope/hostScope.ts";
import { Inputs, machineInputs } from "../../../../runtime/host/scope/inputs.ts";
import { bindModule } from "../../../../plugin/loader/bindModule.ts";
import { byTier } from "../../../support/tier.ts";
import { fail } from "node:assert";

const SEED = Number(process.env["RIVEN_SEED"] ?? 1);

/** `#` becomes a label of its own at each occurrence. */
const { statements } = fc.letrec<{ value: string; promise: string; handler: string; statements: string }>((tie) => {
  const [value, promise, handler, body] = [tie("value"), tie("promise"), tie("handler"), tie("statements")];
  const fill = (template: string, ...parts: fc.Arbitrary<string>[]): fc.Arbitrary<string> =>
    fc.tuple(...parts).map((texts) => template.replaceAll("@", () => texts.shift() ?? ""));
  const list = fc.array(value, { maxLength: 3 }).map((values) => `[${values.join(", ")}]`);
  const slot = fc.constantFrom("0", "1", "2");
  const next = "next: async () => ({ done: n++ > 1, value: log(#) })";
  const iterable = fc.oneof(
    list,
    fill(`({ [Symbol.asyncIterator]: (n = 0) => ({ ${next}, async return() { await @; return {}; } }) })`, value),
  );
  const jump = fc.constantFrom("break", "continue");
  const depth = { depthIdentifier: "program", maxDepth: 5, depthSize: "medium" } as const;
  const statement = fc.oneof(
    depth,
    fill("log(#);"),
    fill("log(#, await @);", value),
    fill("watch(#, @);", promise),
    fill("gates[@].resolve(@);", slot, value),
    fill("gates[@].reject(#);", slot),
    fill("queueMicrotask(() => log(#));"),
    fill("try { @ } catch (error) { log(#, error); } finally { @ }", body, body),
    fill("for await (const x of @) { log(#, x); @ if (log(#) % 3 === 0) @; log(#); }", iterable, body, jump),
    fill("if (log(#) % 3 === 0) throw #;"),
    fill("if (log(#) % 3 === 0) return @;", value),
  );
  return {
    statements: fc.array(statement, { minLength: 1, maxLength: 4 }).map((all) => all.join(" ")),
    value: fc.oneof(
      depth,
      fill("#"),
      promise,
      fill("({ then(resolve) { log(#); resolve(@); resolve(#); } })", value),
      fill("({ then() { throw #; } })"),
    ),
    handler: fc.oneof(
      depth,
      fill("undefined"),
      fill("(x) => { log(#, x); return @; }", value),
      fill("(x) => { log(#, x); throw #; }"),
      fill("async (x) => { log(#, x); @ }", body),
    ),
    promise: fc.oneof(
      depth,
      fill("gates[@].promise", slot),
      fill("quiet(Promise.resolve(@))", value),
      fill("quiet(Promise.reject(#))"),
      fill("quiet(new Promise((resolve, reject) => { resolve(@); reject(#); }))", value),
      fill("quiet((async () => { @ })())", body),
      fill("quiet(@.then(@, @))", promise, handler, handler),
      fill("quiet(@.catch(@))", promise, handler),
      fill("quiet(@.finally(@))", promise, handler),
      fill("quiet(Promise.@(@))", fc.constantFrom("all", "allSettled", "race", "any"), list),
      fill("quiet(quorum(@, @))", slot, list),
    ),
  };
});

function printProgram(tasks: readonly string[]): string {
  let label = 0;
  const started = tasks.map((body) => `watch(#, (async () => { ${body} })());`).join("\n");
  return `(log, quorum) => {
    const quiet = (promise) => (promise.then(undefined, () => {}), promise);
    const watch = (label, promise) => promise.then((x) => log(label, x), (x) => log(-label, x));
    const gates = [0, 1, 2].map(() => {
      const gate = {};
      gate.promise = quiet(new Promise((resolve, reject) => Object.assign(gate, { resolve, reject })));
      return gate;
    });
    ${started}
  }`.replaceAll("#", () => String(++label));
}

type Program = (log: (label: number, value?: unknown) => number, quorumOf: typeof quorum) => void;

function load(code: string): readonly Program[] {
  const programs: Program[] = [];
  // oxlint-disable-next-line typescript/no-implied-eval
  (new Function("programs", code) as (programs: Program[]) => void)(programs);
  return programs;
}

function start(program: Program | undefined): readonly string[] {
  const lines: string[] = [];
  const print = (_: string, value: unknown): unknown =>
    value instanceof Error ? [value.name, (value as Partial<AggregateError>).errors] : value;
  program?.((label, value) => lines.push(`${String(label)} ${JSON.stringify(value, print)}`), quorum);
  return lines;
}

it(`runs reactions in the order of V8 (seed ${String(SEED)})`, async () => {
  const numRuns = byTier({ standard: 300, nightly: 10_000 });
  const texts = await fc.sample(fc.array(statements, { minLength: 2, maxLength: 4 }).map(printProgram), {
    seed: SEED,
    numRuns,
  });
  const scope = new HostScope(new Inputs(machineInputs()), ASYNC_GLOBALS, () => fail());
  const host = new Continuations({
    scope,
    save: () => () => undefined,
    onStray: (error) => {
      throw error;
    },
  });
  let logged = 0;
  for (let first = 0; first < numRuns; first += 500) {
    const batch = texts.slice(first, first + 500);
    const source = `programs.push(${batch.join(",\n")});`;
    const [native, bound] = [load(source), load(bindModule(source, "/programs.js")?.code ?? "")];
    const expected = native.map(start);
    await new Promise(setImmediate);
    batch.forEach((text, index) => {
      scope.enter({ message: "program" });
      const lines = start(bound[index]);
      host.drain();
      scope.leave();
      expect({ text, lines, unhandled: host.commit() }).toEqual({ text, lines: expected[index], unhandled: [] });
      logged += lines.length;
    });
  }
  expect(logged).toBeGreaterThan(8 * numRuns);
});
