/** After an edit of one handler, an analysis that skips the other handlers must equal a cold one. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { CompileResult } from "../../../../plugin/compileResult.ts";
import { CachedReadings } from "../../../../plugin/frontend/incremental/cachedReadings.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { Random } from "../../../fuzz/generate/random.ts";
import { fixtureFolder, fixtureNames } from "../../../support/fixtureFolders.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { renumbered } from "../../../support/renumbered.ts";
import { byTier, isNightly } from "../../../support/tier.ts";
import { randomEdits } from "./randomEdits.ts";

function comparable({ diagnostics, protocol, rewrite }: CompileResult): unknown {
  // Each role numbers its terms anew.
  return [diagnostics, ...protocol.roles, ...rewrite.roles].map(renumbered);
}

/** Compiles each version of `protocol.ts` incrementally and cold. Lists the handlers that each incremental run executed. */
function compileInTurn(files: Record<string, string>, versions: readonly string[]): readonly (readonly string[])[] {
  let open = openInMemory(files);
  const cache = new CachedReadings();
  compileProject({ ...open, cache }, { emit: false });
  return versions.map((text) => {
    open = open.withTexts(new Map([[`${open.folder}/protocol.ts`, text]]));
    const executed = new Set<string>();
    const incremental = compileProject(
      { ...open, cache },
      { emit: false, beforeHandler: (name) => executed.add(name) },
    );
    expect(comparable(incremental)).toEqual(comparable(compileProject(open, { emit: false })));
    return [...executed];
  });
}

const shop = (put: string, other = ""): string => `import { Ask, On, Role } from "riven";
interface Item { n: number | string }
@Role() export class Shop {
  private readonly items = new Map<string, Item>();
  private readonly sold = new Map<string, Item>();
  private limit = 5;
  @On() put(m: { id: string; n: number }): void {
    ${put}
  }
  @On() sell(m: { id: string }): void {
    const item = this.items.get(m.id);
    if (item !== undefined) this.sold.set(m.id, item);
    this.touch(m.id);
    ${other}
  }
  @Ask() count(m: { id: string }): boolean {
    const n = this.sold.get(m.id)?.n;
    return typeof n === "string" ? n.length > 0 : this.limit > 0;
  }
  private touch(id: string): void {
    const item = this.sold.get(id);
    if (item !== undefined) item.n = 0;
  }
}`;

const STORE = "this.items.set(m.id, { n: m.n });";
const ALL = ["Shop.put", "Shop.sell", "Shop.count"];

/** The first edit records the analysis, and the second may replay it. */
function executedAfter(second: string, other = ""): readonly string[] | undefined {
  const first = shop(`${STORE} // typing`, other);
  return compileInTurn({ "protocol.ts": shop(STORE, other) }, [first, second])[1];
}

describe("an edit of one handler", () => {
  it("executes only that handler if the shared state evolves as before", () => {
    const edited = `const parts = [{ n: m.n + 1 }];\nif (parts.length > m.n) return;\n${STORE}`;
    expect(executedAfter(shop(edited))).toEqual(["Shop.put"]);
  });

  it.each([
    ["stores another type", shop("this.items.set(m.id, { n: m.id });")],
    ["no longer stores anything", shop("void m;")],
    ["turns configuration into state", shop(`${STORE} this.limit = m.n;`)],
    ["adds a call site to another handler's helper", shop(`${STORE} if (false as boolean) void this.touch;`)],
    ["comes with an edit of another handler", shop(STORE, "this.items.delete(m.id);")],
  ])("executes all handlers if it %s", (_, second) => {
    expect(executedAfter(second)).toEqual(ALL);
  });

  it("executes a handler that calls the edited one", () => {
    const call = "this.put({ id: m.id, n: 1 });";
    expect(executedAfter(shop(`if (m.n > 0) ${STORE}`, call), call)).toEqual(ALL);
  });
});

describe("random edits", () => {
  const NIGHTS = 14;
  const day = isNightly ? Math.floor(Date.now() / 86_400_000) : 0;
  const names = byTier({
    standard: ["entry-made-again-behind-a-cleared-guard", "every-of-the-first-list"],
    nightly: fixtureNames().filter((_, index) => index % NIGHTS === day % NIGHTS),
  });

  it.each(names)(`give the result of a cold analysis with seed ${String(day)}: %s`, (name) => {
    const folder = fixtureFolder(name);
    const paths = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".ts"));
    const files = Object.fromEntries(paths.map((path) => [path, readFileSync(join(folder, path), "utf8")]));
    const executed = compileInTurn(files, randomEdits(files["protocol.ts"] ?? "", new Random(day), 6));
    // Not every fixture of the night has a second handler.
    if (!isNightly) expect(executed.map(({ length }) => length)).toContain(1);
  });
});
