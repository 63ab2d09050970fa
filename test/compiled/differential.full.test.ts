/** Compiled code is trusted, so it must agree with the membrane on state, messages and recovery, however a handler fails. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { openInMemory } from "../support/openInMemory.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { LastEncoding } from "../../runtime/compiled/lastEncoding.ts";
import { columnsOf } from "../fuzz/examine.ts";
import { generateProtocol } from "../fuzz/generate/generateProtocol.ts";
import { Random } from "../fuzz/generate/random.ts";
import { sketchOf } from "../fuzz/grammar/derivation.ts";
import { printProgram } from "../fuzz/grammar/printProgram.ts";
import { ModulesInMemory } from "../fuzz/inMemory.ts";
import { optionsOf, printPlan, samplePlans } from "../fuzz/plans.ts";
import { printProtocol } from "../fuzz/printProtocol.ts";
import { hasSystem, readFixture, readFixtures } from "../support/fixtures.ts";
import { byTier, longOnly } from "../support/tier.ts";
import { compare, programSubject, protocolSubject, type Subject } from "./differential.ts";

const range = (count: number, first = 0): number[] => Array.from({ length: count }, (_, index) => first + index);

function readFolder(folder: string): { readonly [path: string]: string } {
  const names = readdirSync(folder).filter((name) => name.endsWith(".ts") && name !== "bench.ts");
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), "utf8")]));
}

/** Compares each subject, and requires that a fair share of them has run compiled code throughout. */
function expectAgreement<T>(cases: readonly T[], subjectOf: (one: T) => Subject, share: number): void {
  const results = cases.map((one) => ({ one, ...compare(subjectOf(one), [1]) }));
  const differences = results.flatMap(({ one, difference }) => (difference ? [`${String(one)}: ${difference}`] : []));
  expect(differences).toEqual([]);
  expect(results.filter(({ faults, left }) => faults > 0 && left === 0).length).toBeGreaterThanOrEqual(
    share * cases.length,
  );
}

/** Divides many cases into tests that each end well within the time limit. */
function inBatches<T>(cases: readonly T[], size: number): (readonly [index: number, batch: readonly T[]])[] {
  return range(Math.ceil(cases.length / size)).map((index) => [index, cases.slice(index * size, (index + 1) * size)]);
}

beforeAll(() => {
  for (const method of ["log", "info", "warn", "error", "debug"] as const)
    jest.spyOn(console, method).mockReturnValue();
});

const fixtures = readFixtures()
  .filter(hasSystem)
  .map(({ name }) => name)
  .filter((_, index) => index % byTier({ standard: 200, long: 1 }) === 0);

it.each(inBatches(fixtures, 50))("agrees on the fixtures, as written and rewritten (batch %i)", (_, names) => {
  expectAgreement(names, (name) => protocolSubject(readFixture(name).files, 80), 0.3);
});

it.each(["voting", ...longOnly("paxos", "twopc", "kvs", "lock-server")])("agrees on the sample %s", (name) => {
  expectAgreement(
    [name],
    () => protocolSubject(readFolder(join("samples", name)), byTier({ standard: 100, long: 1000 })),
    1,
  );
});

it.each(inBatches(range(byTier({ standard: 2, long: 200 }), 20), 25))(
  "agrees on fuzzed protocols (batch %i)",
  (_, seeds) => {
    const subjectOf = (seed: number): Subject => {
      const tree = generateProtocol(seed);
      const files = printProtocol(tree);
      const { exploration } = compileProject(openInMemory({ "protocol.ts": files["protocol.ts"] }), {
        explore: true,
        emit: false,
      });
      const plans = samplePlans(optionsOf(exploration), new Random(seed), 1);
      return protocolSubject(
        { ...files, ...Object.fromEntries(plans.map((plan) => ["riven.plan.ts", printPlan(plan, columnsOf(tree))])) },
        150,
      );
    };
    expectAgreement(seeds, subjectOf, 0.2);
  },
);

/** Few roles from the whole grammar run as compiled code, so the sample favours accesses to maps, sets and records. */
const PLAIN_ACCESSES = /^@s[MTR]\b/;

it.each(inBatches(range(byTier({ standard: 72, long: 4000 })), 250))(
  "agrees on roles from the grammar (batch %i)",
  (_, seeds) => {
    expectAgreement(seeds, (seed) => programSubject(printProgram(sketchOf(seed, PLAIN_ACCESSES)), seed % 2 === 1), 0.1);
  },
);

describe("a protocol with every kind of write", () => {
  let workshop: Subject;
  const seeds = range(byTier({ standard: 1, long: 10 }), 1);
  beforeAll(() => {
    workshop = protocolSubject(readFolder("test/fixtures/compiled/workshop"), 1000);
  });

  it("runs compiled, and agrees", () => {
    // The copy shows that a difference below comes from the planted fault.
    expect(
      compare(
        workshop,
        seeds,
        loadRuntime((_, text) => text),
      ),
    ).toEqual({
      difference: undefined,
      instances: 2 * seeds.length,
      faults: expect.any(Number) as number,
      left: 0,
    });
  });

  /** Loads a copy of the functions that compiled code calls. */
  function loadRuntime(edit: (name: string, text: string) => string): object {
    const sources = Object.entries(readFolder("runtime/compiled")).filter(([name]) => name !== "compiledClasses.ts");
    const files = sources.map(([name, text]) => [name, edit(name, text)] as const);
    const imported = sources.flatMap(([, text]) => text.match(/(?<=from ")(\.\.\/|\.\/compiledClasses)[^"]*/g) ?? []);
    const real = imported.map((specifier) => [
      specifier,
      jest.requireActual<object>(join(process.cwd(), "runtime/compiled", specifier)),
    ]);
    return new ModulesInMemory(files, Object.fromEntries(real) as Record<string, object>).load("compiledCode.ts");
  }

  function replacing(text: string, correct: string | RegExp, wrong: string): string {
    const planted = text.replace(correct, wrong);
    if (planted === text) throw new Error(`There is no ${String(correct)} to plant a fault in.`);
    return planted;
  }

  it.each([
    ["does not log a call", /\$compiled\.collection\(seen\)/g, "seen"],
    ...longOnly(
      ["does not log an assignment", /\$compiled\.property\(entry, "count"\)\.value/, "entry.count"],
      ["does not log a deletion", /\$compiled\.removeProperty/g, "Reflect.deleteProperty"],
      ["leaves a part encoded that is read", '{"pass":', '{"measure":[],"pass":'],
    ),
  ] as const)("catches a compiler that %s", (_, correct, wrong) => {
    const compiled = { "protocol.ts": replacing(workshop.compiled["protocol.ts"] ?? "", correct, wrong) };
    expect(compare({ ...workshop, compiled }, seeds).difference).toBeDefined();
  });

  it.each([
    ["does not restore the order of a collection", "insertionOrder", /afterwards\.set\(.*/, ""],
    ...longOnly(
      ["does not list insertions", "insertionOrder", "collection[INSERTED]?.push(key);", ""],
      ["keeps the insertions of a failed activation listed", "insertionOrder", "keys.length = this.listed;", ""],
      [
        "does not report a removal to the write-ahead log",
        "insertionOrder",
        "to.removal(this.collection, this.key);",
        "",
      ],
      [
        "takes an entry with the value undefined for absent",
        "loggedCollections",
        " && !map.has(key)) return",
        ") return",
      ],
      ["reports too few elements of an array", "loggedCollections", ": longest;", ": start + 1;"],
      ["misplaces a splice from the end", "loggedCollections", "Math.max(0, array.length + relative)", "0"],
      [
        "puts added properties before the spread",
        "spreadSite",
        'properties.join(", ")',
        'properties.reverse().join(", ")',
      ],
    ),
  ] as const)("catches a runtime that %s", (_, module, correct, wrong) => {
    const runtime = loadRuntime((name, text) => (name === `${module}.ts` ? replacing(text, correct, wrong) : text));
    expect(compare(workshop, seeds, runtime).difference).toBeDefined();
  });

  it("catches a runtime that reuses the encoding of a payload that has changed", () => {
    const stale = new LastEncoding({ changes: [], overlaid: [], bytes: new Map() });
    const encode = stale.encode.bind(stale);
    const spy = jest.spyOn(LastEncoding.prototype, "encode").mockImplementation(encode);
    try {
      expect(compare(workshop, seeds).difference).toBeDefined();
    } finally {
      spy.mockRestore();
    }
  });
});
