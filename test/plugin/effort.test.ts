/** Bounds the work of a compilation by counts, which unlike times are the same on every machine. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { Engine } from "../../plugin/editor/engine/engine.ts";
import { effort, LARGE_ACTIVATION } from "../../plugin/core/memory/precision.ts";
import type { CompileOptions } from "../../plugin/compileOptions.ts";
import type { CompileResult } from "../../plugin/compileResult.ts";
import { compile } from "../../plugin/compile.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { serverFixture } from "../support/serverFixture.ts";

type Measured = CompileResult & typeof effort;

function measure(run: () => CompileResult): Measured {
  const before = { ...effort };
  const result = run();
  return {
    ...result,
    worlds: effort.worlds - before.worlds,
    activations: effort.activations - before.activations,
    steps: effort.steps - before.steps,
  };
}

function compileServer(members: string, components: string, options: CompileOptions = {}): Measured {
  return measure(() => compileProject(openInMemory(serverFixture(members, components).files), options));
}

const isSummarised = ({ protocol }: CompileResult): boolean => protocol.roles.some(({ isSummary }) => isSummary);

const BY_KEY = `{ main: { by: "key", into: 3 } }`;
const SMALL = `private totals = new Map<string, number>();
  @On() put(m: { key: string }): void { this.totals.set(m.key, 1); this.clients.at(m.key).got({ text: "" }); }`;

/** Each level calls the next one three times, so inlining all calls takes thousands of steps. */
const LEVELS = [0, 1, 2, 3, 4].map(
  (level) => `private level${String(level)}(key: string, n: number): void {
    for (const step of [1, 2]) if (n > step) this.totals.set(key, (this.totals.get(key) ?? 0) + [n, step].length);
    ${[1, 2, 3].map((i) => (level < 4 ? `this.level${String(level + 1)}(key, n - ${String(i)});` : "")).join(" ")}
  }`,
);
const large = (statement = ""): string => `private totals = new Map<string, number>(); private seq = 0;
  ${LEVELS.join("\n")}
  @On() put(m: { key: string; n: number }, from: Ref<Client>): void { this.level0(m.key, m.n); ${statement} }`;

it("does not analyse a component that is a copy of its role", () => {
  const withOutput = compileServer(SMALL, BY_KEY);
  expect(withOutput.files).not.toEqual([]);
  expect(withOutput.activations).toBe(compileServer(SMALL, BY_KEY, { emit: false }).activations);
});

it("analyses all generated components in one world", () => {
  const { diagnostics, worlds, activations, steps } = measure(() => compile("samples/voting"));
  expect(diagnostics).toEqual([]);
  // Two roles, the exports and the components.
  expect(worlds).toBe(4);
  expect(activations).toBeLessThanOrEqual(20);
  expect(steps).toBeLessThan(2500);
});

it("analyses only the edited role again in an editor, also if there is a plan", () => {
  const engine = new Engine();
  const [folder, file] = [resolve("samples/voting"), resolve("samples/voting/protocol.ts")];
  engine.analyse(folder);
  const text = readFileSync(file, "utf8");
  engine.setText(file, text.replace(/@On\(\) propose.*\{$/m, "$& void 0;"));
  const roles = new Set<string | undefined>();
  engine.analyse(folder, { beforeHandler: (name) => void roles.add(name.split(".")[0]) });
  expect([...roles]).toEqual(["Leader"]);
});

describe("a large role", () => {
  it("is proved by its summary in fewer steps, with the same output", () => {
    const summarised = compileServer(large(), BY_KEY);
    const precise = compileServer(large(), BY_KEY, { precise: true });
    expect([isSummarised(summarised), isSummarised(precise)]).toEqual([true, false]);
    expect(summarised.diagnostics).toEqual([]);
    expect(summarised.files).toEqual(precise.files);
    expect(summarised.steps).toBeLessThan(precise.steps / 2);
  });

  it("is refused as by the precise analysis", () => {
    const members = large("from.got({ text: String(this.seq++) });");
    const refused = compileServer(members, BY_KEY);
    expect(isSummarised(refused)).toBe(false);
    expect(refused.diagnostics.map(({ code }) => code)).toEqual(["RVN301"]);
    expect(refused.diagnostics).toEqual(compileServer(members, BY_KEY, { precise: true }).diagnostics);
  });

  it("is analysed precisely for a plan that slices a handler", () => {
    const members = `${large()} @On() echo(m: { text: string }, from: Ref<Client>): void { this.seq++; from.got(m); }`;
    const sliced = compileServer(members, `{ sender: { moves: ["echo -> Client.got"] } }`);
    expect(sliced.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
    expect(isSummarised(sliced)).toBe(false);
  });

  it("is analysed precisely if its summary may hide a race", () => {
    const members = `${large()} private cash = new Map<string, number>();
      @On() async pay(m: { key: string; items: number[] }): Promise<void> {
        const left = m.items.reduce((a, b) => a - b, this.cash.get(m.key) ?? 0);
        if (left < 0) return;
        await new Promise((resolve) => setTimeout(resolve, 5));
        this.cash.set(m.key, left);
      }`;
    expect(compileServer(members, BY_KEY, { emit: false }).diagnostics.map(({ code }) => code)).toContain("RVN172");
  });

  it("is analysed precisely in a search for rewrites", () => {
    expect(isSummarised(compileServer(large(), BY_KEY, { explore: true, emit: false }))).toBe(false);
  });
});

describe("a large role that is not rewritten", () => {
  function check(members: string) {
    const { "protocol.ts": protocol = "" } = serverFixture(members, BY_KEY).files;
    return measure(() => compileProject(openInMemory({ "protocol.ts": protocol })));
  }

  it("is not analysed, and may then send anything", () => {
    const { diagnostics, steps, schema } = check(`${large()} @Durable() private count = 0;`);
    expect(diagnostics).toEqual([]);
    expect(steps).toBeLessThan(2 * LARGE_ACTIVATION);
    expect(schema?.roles["Client"]?.handlers["got"]?.senders).toContain("Server");
    expect(schema?.payloads).toEqual({});
  });

  it("is analysed if a durable field holds objects", () => {
    const { diagnostics, protocol } = check(`${large()} @Durable() private rows: { n: number }[] = [];`);
    expect(diagnostics).toEqual([]);
    expect(protocol.roles.some(({ isSkipped }) => isSkipped)).toBe(false);
  });
});
