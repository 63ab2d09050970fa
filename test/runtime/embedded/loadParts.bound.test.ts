import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { Durable, journal, OnStart, Role } from "riven";
import { instances, system, type NodeClass, type Program } from "riven/runtime";
import { start } from "../../../runtime/embedded/start.ts";
import { ComponentHost } from "../../../runtime/host/componentHost.ts";
import { loadParts } from "../../../runtime/embedded/loadParts.ts";
import { defaultRouting } from "../../../runtime/system/defaultRouting.ts";
import { deploy } from "../../../runtime/system/deployment.ts";
import type { DeployedInstance } from "../../../runtime/wire/address.ts";
import rewrittenSearch from "../../../samples/search/rewritten/index.ts";
import { Search } from "../../../samples/search/search.ts";
import hub from "../parts/coordination/channels/hub.run.ts";
import rewrittenHub from "../parts/coordination/channels/hub.rewritten.ts";
import { ALWAYS_LOADED, loadedFolders } from "./loadedFolders.ts";

@Role()
class Server {
  constructor(readonly task?: () => unknown) {}

  @OnStart() begin(): void {
    try {
      this.task?.();
    } catch {
      // The host must report a missing part all the same.
    }
  }
}

@Role()
class Counter {
  @Durable() count = 0;
}

@Role()
class Auditor {
  readonly log = journal<string>();
}

/** Imitates a build that has found no use of promises or journals. */
function built(role: NodeClass, ...configuration: readonly unknown[]) {
  const declared = system({ name: "parts", roles: [{ ...instances(role, 1), configuration }] });
  return { system: declared, rewritten: { components: {}, roles: [role], routing: defaultRouting(declared) } };
}

async function partsOf({ system: declared, rewritten }: Program, role?: string): Promise<readonly string[]> {
  return Object.keys(await loadParts(deploy(declared, { rewritten }), role));
}

test("runs a simple protocol without loading an optional part or a tool", () => {
  const args = ["--import", "tsx", join(__dirname, "listLoaded.ts")];
  const output = execFileSync(process.execPath, args, { encoding: "utf8" });
  expect(loadedFolders(output, process.cwd())).toEqual(ALWAYS_LOADED);
});

test("loads the parts that the routing table and the build ask for", async () => {
  const plain = built(Server);
  expect(await partsOf(plain)).toEqual([]);
  expect(await partsOf(built(Counter))).toEqual(["membrane", "durable"]);
  expect(await partsOf({ ...plain, rewritten: { ...plain.rewritten, uses: ["promises"] } })).toEqual(["async"]);
  expect(await partsOf({ ...plain, rewritten: { ...plain.rewritten, uses: ["journals"] } })).toEqual([
    "membrane",
    "durable",
  ]);
  expect(await partsOf({ system: hub, rewritten: rewrittenHub })).toContain("coordination");
});

test("loads no membrane for a volatile service, even with isolated entries and a reply from all partitions", async () => {
  const declared = system({ name: "search", roles: [instances(Search, 1)] });
  expect(await partsOf({ system: declared, rewritten: rewrittenSearch })).toEqual(["async", "coordination"]);
});

test("loads what unanalysed code could need, but not in a client", async () => {
  expect(await partsOf({ system: hub })).toEqual(["async", "membrane", "durable"]);
  expect(await partsOf({ system: hub }, "Writer")).toEqual([]);
  expect(await partsOf(built(Server, () => 1))).toEqual(["async"]);
});

test("refuses to start a role that has gained a journal since the build", async () => {
  await expect(start(built(Auditor))).rejects.toThrow(/durable part is not loaded.*riven build/);
});

test.each<[string, () => unknown]>([
  ["a promise", () => Promise.resolve()],
  ["a timer", () => setTimeout(() => undefined, 1)],
  ["an imported timer", () => elapse(1)],
])("stops a host without the async part at %s, even if the handler catches the error", (_, task) => {
  const deployment = deploy(built(Server, task).system);
  const instance = deployment.instances[0] as DeployedInstance;
  const callbacks = { emit: jest.fn(), onFailure: jest.fn(), onDeadLetter: jest.fn(), onCrash: jest.fn() };
  new ComponentHost({ deployment, parts: {}, instance, ...callbacks }).start();
  expect(callbacks.onCrash.mock.calls.join()).toMatch(/async part is not loaded.*riven build/);
});
