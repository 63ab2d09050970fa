import { instances, system } from "riven/runtime";
import { start } from "../../../runtime/embedded/start.ts";
import type { RoleClass } from "../../../decorators/binding.ts";
import { startingValuesOf } from "../../../runtime/tcp/cluster/startingValues.ts";
import { findDifference, type StartingValue } from "../../../runtime/state/constants/digests.ts";
import { ALL_PARTS } from "../../../runtime/parts/allParts.ts";
import { nodeShapeOf } from "../../../runtime/tcp/process/nodeProcess.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/system/system.ts";
import type { DeployedNode } from "../../../runtime/wire/address.ts";
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";
import { expectVerified, serverFixture } from "../../support/serverFixture.ts";
import { loadProtocol } from "../../support/startedProtocol.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 2 } }';
const membersFor = (options: string): string => `private readonly options = ${options};
  private readonly seen = new Set<string>();
  @Ask() get(m: { id: string }): string { this.seen.add(m.id); return this.options.salt; }`;

/** The author's claim is false, and the compiler cannot see that. */
const UNTRUE = "const salt = pure((): string => Reflect.apply(() => String(Math.random()), null, []));";
const fixture = serverFixture(membersFor("{ salt: salt() }"), BY_ID, UNTRUE);
const DIFFERENCE = "the initial value of options.salt in Server/";

function load(): { readonly system: SystemDefinition; readonly rewritten: RewrittenSystem } {
  const { modules } = loadProtocol(fixture);
  const { Server } = modules.load("protocol.ts") as { readonly Server: RoleClass & (new () => object) };
  const rewritten = modules.loadDefault("rewritten/index.ts") as RewrittenSystem;
  return { system: system({ name: "salted", roles: [instances(Server, ["a"])] }), rewritten };
}

it("does not start partitions that differ", async () => {
  await expect(start(load())).rejects.toThrow(DIFFERENCE);
});

it("fails the verification of partitions that differ", async () => {
  const { brokenOutput } = await verifyGenerated(fixture, checkFixture(fixture), 100);
  expect(JSON.stringify(brokenOutput)).toContain(DIFFERENCE);
});

it("lets two processes find the difference", () => {
  const { system: definition, rewritten } = load();
  const valuesOfProcess = (): readonly StartingValue[] => {
    const deployment = deploy(definition, { rewritten });
    const node = deployment.nodes[0] as DeployedNode;
    nodeShapeOf({ deployment, parts: ALL_PARTS, placements: [] }, node);
    return startingValuesOf(deployment, node);
  };
  expect(findDifference(valuesOfProcess(), valuesOfProcess())).toContain(DIFFERENCE);
});

it("starts partitions that differ only in a draw that no handler uses", () =>
  expectVerified(membersFor('{ salt: "a", id: Math.random() }'), BY_ID));
