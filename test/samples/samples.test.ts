/** Checks that each sample's committed output is current and refines the original, with and without faults. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { builtPage } from "../../tools/viz/builtPage.ts";
import { computeLayout } from "../../tools/viz/layout/computeLayout.ts";
import { describePicture } from "../../tools/viz/picture/describePicture.ts";
import { Engine } from "../../plugin/editor/engine/engine.ts";
import type { Component } from "../../plugin/model/component.ts";
import { compile, type CompileResult } from "../../plugin/pipeline.ts";
import { verifySystem } from "../../tools/verify/index.ts";
import { applySource } from "../support/protocolInMemory.ts";
import { loadSample, SAMPLES } from "./sampleNames.ts";

/** These few seeds exercise all rewritten code; `riven verify` can run more. Runs with faults are longer. */
const SEEDS = 30;
const SEEDS_WITH_FAULTS = 15;

/** Searching for further possible rewrites takes longer than checking the plan. */
const EXPLORED: ReadonlySet<string> = new Set(["twopc-locks"]);

const samples: readonly (readonly [name: string, compiled: CompileResult])[] = SAMPLES.map((name) => [
  name,
  compile(join(process.cwd(), "samples", name), { explore: EXPLORED.has(name) }),
]);

function compiled(name: string): CompileResult {
  const found = samples.find(([sample]) => sample === name)?.[1];
  if (found === undefined) throw new Error(`no sample ${name}`);
  return found;
}

/** Returns the rules that produced a component, in order. */
function rulesOf(result: CompileResult, role: string, component: string): readonly string[] {
  const components: readonly Component[] = result.rewrite.roles.find((one) => one.role === role)?.components ?? [];
  return components.find(({ name }) => name === component)?.proofs.map(({ rule }) => rule) ?? [];
}

const editor = new Engine();

describe.each(samples)("samples/%s", (name, { diagnostics, files, root, folder }) => {
  it("has no diagnostics", () => {
    expect(diagnostics.map(({ code, message }) => `${code}: ${message}`)).toEqual([]);
  });

  it("has the same diagnostics in the editor", () => {
    expect(editor.analyse(folder).diagnostics).toEqual(diagnostics);
  });

  it("matches its committed output", () => {
    expect(files.length).toBeGreaterThan(0);
    for (const { path, text } of files) {
      const file = join(root, path);
      expect([path, existsSync(file) ? readFileSync(file, "utf8") : "is missing"]).toEqual([path, text]);
    }
  });

  it.each([false, true])("refines the original; with faults: %s", async (faults) => {
    const { system, rewritten } = await loadSample(name);
    const { verdict, violations, coverage } = verifySystem({
      system,
      rewritten,
      faults,
      seeds: faults ? SEEDS_WITH_FAULTS : SEEDS,
    });
    expect(violations).toEqual([]);
    expect(verdict).toBe("refines");
    expect(coverage.instancesTouched).toBe(coverage.instances);
    expect(coverage.crashes > 0).toBe(faults);
  });
});

describe("pictures", () => {
  const { renderStill } = builtPage();
  const drawn = samples.filter(([name]) => existsSync(join("samples", name, "picture.svg")));

  it.each(drawn)("samples/%s/picture.svg matches the output of riven viz --format svg", async (name, result) => {
    const picture = describePicture(result, { name, folder: `samples/${name}`, file: (path) => path });
    const file = join("samples", name, "picture.svg");
    const isAsDrawn = readFileSync(file, "utf8") === renderStill(picture, await computeLayout(picture), "after");
    // A diff of the pictures would fill the screen.
    expect(isAsDrawn || `riven viz samples/${name} --format svg --out ${file}`).toBe(true);
  });

  it("shows the current picture of voting in the README", () => {
    expect(readFileSync("docs/voting.svg").equals(readFileSync("samples/voting/picture.svg"))).toBe(true);
  });
});

describe("the derived rewrite", () => {
  const INDEPENDENT = "mutually independent decoupling";
  const FUNCTIONAL = "functional decoupling";
  const MONOTONIC = "monotonic decoupling";
  const BY_KEY = "co-hashing";
  const BY_FUNCTION = "dependencies";
  const PARTLY = "partial partitioning";

  it("of two-phase commit matches the paper", () => {
    const result = compiled("twopc");
    expect(rulesOf(result, "Coordinator", "requester")).toEqual([FUNCTIONAL, BY_KEY]);
    expect(rulesOf(result, "Coordinator", "committer")).toEqual([INDEPENDENT, BY_KEY]);
    expect(rulesOf(result, "Coordinator", "ender")).toEqual([INDEPENDENT, BY_KEY]);
    expect(rulesOf(result, "Participant", "voter")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Participant", "acker")).toEqual([INDEPENDENT, BY_KEY]);
  });

  it("of the key-value store matches the paper", () => {
    const result = compiled("kvs");
    expect(rulesOf(result, "Leader", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Leader", "broadcaster")).toEqual([FUNCTIONAL, BY_KEY]);
    expect(rulesOf(result, "Leader", "collector")).toEqual([INDEPENDENT, BY_KEY]);
    expect(rulesOf(result, "Leader", "detector")).toEqual([MONOTONIC, BY_KEY]);
    expect(rulesOf(result, "Storage", "main")).toEqual([BY_FUNCTION]);
  });

  it("of each replicated set uses one rule", () => {
    expect(rulesOf(compiled("rset/mutually-independent"), "Leader", "collector")).toEqual([INDEPENDENT]);
    expect(rulesOf(compiled("rset/monotonic"), "Leader", "collector")).toEqual([MONOTONIC]);
    expect(rulesOf(compiled("rset/functional"), "Leader", "answerer")).toEqual([FUNCTIONAL]);
    expect(rulesOf(compiled("rset/co-hashing"), "Leader", "main")).toEqual([BY_KEY]);
    expect(rulesOf(compiled("rset/dependencies"), "Replica", "main")).toEqual([BY_FUNCTION]);
    expect(rulesOf(compiled("rset/partial"), "Replica", "main")).toEqual([PARTLY]);
  });

  it("of Raft decouples the state machine", () => {
    expect(rulesOf(compiled("raft"), "Server", "store")).toEqual([INDEPENDENT]);
  });

  it("of the lock server partitions by lock and decouples the announcements", () => {
    const result = compiled("lock-server");
    expect(rulesOf(result, "LockServer", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "LockServer", "announcer")).toEqual([FUNCTIONAL, BY_KEY]);
    expect(rulesOf(result, "Store", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Directory", "main")).toEqual([BY_KEY]);
  });

  it("of the order pipeline shuffles between order and article", () => {
    const result = compiled("order-pipeline");
    expect(rulesOf(result, "Orders", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Orders", "bestsellers")).toEqual([MONOTONIC, BY_KEY]);
    for (const service of ["Inventory", "Payments", "Shipping"]) {
      expect([service, rulesOf(result, service, "main")]).toEqual([service, [BY_KEY]]);
    }
  });

  it("of the shopping cart partitions by cart and decouples the fan-outs", () => {
    const result = compiled("crdt-cart");
    expect(rulesOf(result, "Replica", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Replica", "herald")).toEqual([FUNCTIONAL, BY_KEY]);
    expect(rulesOf(result, "Till", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Till", "closer")).toEqual([FUNCTIONAL, BY_KEY]);
  });

  it("of two-phase commit with locks partitions the coordinator by transaction, but not the participant", () => {
    const result = compiled("twopc-locks");
    expect(rulesOf(result, "Coordinator", "main")).toEqual([BY_KEY]);
    expect(rulesOf(result, "Coordinator", "committer")).toEqual([FUNCTIONAL, BY_KEY]);
    const participant = result.exploration.find(({ role }) => role === "Participant");
    expect(participant?.groups.map(({ handlers }) => handlers)).toEqual([
      ["prepare", "commit", "abort", "outcomeOverdue", "resume"],
    ]);
    expect(participant?.keys.legal).toEqual([]);
    const byTransaction = participant?.keys.refused.find(({ by }) => by === "id")?.refusals;
    expect([...new Set(byTransaction?.map(({ code }) => code))]).toEqual(["RVN308"]);
  });

  it("refuses to decouple a participant that stores its prepared transactions", () => {
    const source = readFileSync(join(process.cwd(), "samples/twopc-locks/protocol.ts"), "utf8");
    const { diagnostics } = applySource(
      source.replace(/^import .*from "riven";$/m, ""),
      `plan(Participant, { voter: {}, acker: { moves: ["commit", "abort"] } })`,
    );
    expect(diagnostics.length).toBeGreaterThan(0);
    expect(diagnostics.filter(({ severity }) => severity !== "error")).toEqual([]);
    expect(diagnostics[0]).toMatchObject({ code: "RVN201" });
    expect(diagnostics[0]?.message).toContain("`prepared`");
  });
});
