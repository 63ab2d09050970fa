import type { Schema } from "../../../../decorators/schema.ts";
import { declaredMembership, deployMembership } from "../../../../runtime/system/membership.ts";
import { objectOf } from "../../../../runtime/tcp/cluster/clusterFile.ts";
import {
  findConflicts,
  findIncompatibility,
  findLayoutDifference,
} from "../../../../runtime/tcp/cluster/compatibility.ts";
import { contractOf, type Contract, type HandlerContract } from "../../../../runtime/tcp/cluster/contract.ts";
import rewritten from "../../../../samples/voting/rewritten/index.ts";
import system from "../../../../samples/voting/run.ts";
import { compareVersions, describeVersion } from "../../../../tools/cluster/deploy/diff.ts";
import { planCluster } from "../../../../tools/cluster/deploy/planCluster.ts";

const [STRING, NUMBER] = [{ kind: "string" }, { kind: "number" }] as const;
const list = (name: string, more = {}): Schema => objectOf({ "next?": { kind: "reference", name }, ...more });
const union = (...members: readonly Schema[]): Schema => ({ kind: "union", members });
const typed = (schema: Schema) => ({ schema, merges: [] });
const definitions = { A: list("A"), B: list("B", { "n?": NUMBER }), C: list("C", { n: NUMBER }) };
const program = { system, rewritten };
const file = planCluster(program, {});
const voting = describeVersion(program, file, "");

/** Returns the voting sample with one more handler, `h`, or with none. */
function version(from: string, to: string, changes: Partial<HandlerContract> | undefined): Contract {
  const { roles } = voting.contract;
  const h = { senders: [from], route: "main", message: typed(STRING), ...changes };
  const role = { external: to === "Client", handlers: { ...roles[to]?.handlers, ...(changes && { h }) } };
  return { ...voting.contract, definitions, roles: { ...roles, [to]: role } };
}

function conflictsOf(from: string, sent: Schema, taken: Schema): readonly string[] {
  const party = (role: string, schema: Schema) => ({
    roles: [role],
    contract: version(from, "Leader", { message: typed(schema) }),
  });
  return findConflicts(party(from, sent), party("Leader", taken)).map(({ reason }) => reason);
}

it.each<readonly [string, Schema, Schema, boolean, boolean]>([
  ["an added optional property", objectOf({ a: STRING }), objectOf({ "b?": NUMBER, a: STRING }), true, true],
  ["an added required property", objectOf({ a: STRING }), objectOf({ a: STRING, b: NUMBER }), false, true],
  ["a property that became optional", objectOf({ a: STRING }), objectOf({ "a?": STRING }), true, false],
  ["an optional property of another type", objectOf({ "a?": STRING }), objectOf({ "a?": NUMBER }), false, false],
  ["a reordered union", union(STRING, NUMBER), union(NUMBER, STRING), true, true],
  ["a wider union", union(STRING), union(NUMBER, STRING), true, false],
  ["a renamed recursive type", list("A"), list("B"), true, true],
  ["a changed recursive type", list("A"), list("C"), false, true],
])("checks each direction between servers after %s", (_, old, next, oldToNew, newToOld) => {
  const both = [conflictsOf("Participant", old, next), conflictsOf("Participant", next, old)];
  expect(both.map(({ length }) => length === 0)).toEqual([oldToNew, newToOld]);
});

it("lets no server ignore a client's property, and names its path", () => {
  const [sent, taken] = [objectOf({ options: objectOf({ "dryRun?": NUMBER }) }), objectOf({ options: objectOf({}) })];
  expect(conflictsOf("Client", sent, taken)).toEqual([expect.stringMatching(/Leader\.h .* payload\.options\.dryRun$/)]);
});

type Change = Partial<HandlerContract> | undefined;
const [WIDE, ASK] = [typed(union(STRING, NUMBER)), { reply: typed(STRING) }];

it.each<readonly [string, string, string, Change, Change, RegExp]>([
  ["an added request", "Client", "Leader", undefined, {}, /^node by node,upgrade Leader before Client uses/],
  ["a relaxed request", "Client", "Leader", {}, { message: WIDE }, /^node by node,upgrade Leader before Client:/],
  ["a narrowed request", "Client", "Leader", { message: WIDE }, {}, /^clients first,.*Leader\.h .*payload/],
  ["a removed request", "Client", "Leader", {}, undefined, /^clients first,.*no such handler/],
  ["a wider reply", "Client", "Leader", ASK, { reply: WIDE }, /^clients first,.*type of reply/],
  ["a new reply", "Client", "Leader", {}, ASK, /^stop everything,.*only one of them/],
  ["another key", "Client", "Leader", {}, { route: "main by m.id" }, /^stop everything,.*routes it to main/],
  ["an added message to clients", "Leader", "Client", undefined, {}, /^no change$/],
  ["an added request to workers", "Leader", "Client", undefined, ASK, /^clients first/],
  [
    "new fragments",
    "Leader",
    "Client",
    {},
    { message: { schema: STRING, merges: ["m"] } },
    /^clients first.*fragments/,
  ],
  [
    "a message to another role",
    "Leader",
    "Participant",
    undefined,
    {},
    /^node by node,upgrade Participant before Leader:/,
  ],
  [
    "a further sender",
    "Leader",
    "Participant",
    { senders: [] },
    {},
    /^node by node,upgrade Participant before Leader:/,
  ],
  ["a message among peers", "Participant", "Participant", undefined, {}, /^stop everything,.*Participant\.h/],
  ["a message of a sole node to itself", "Leader", "Leader", undefined, {}, /^no change$/],
])("orders an upgrade with %s", (_, from, to, old, next, expected) => {
  const releaseOf = (change: Change) => ({ ...voting, file, contract: version(from, to, change) });
  const { verdict, reasons } = compareVersions(releaseOf(old), releaseOf(next));
  expect([verdict, ...reasons].join()).toMatch(expected);
});

it("refuses a server that may send an unknown message, but not one that accepts more", () => {
  const [old, next] = [voting.contract, version("Leader", "Participant", {})];
  const between = (leader: Contract, participant: Contract): string | undefined =>
    findIncompatibility({ contract: participant, roles: ["Participant"] }, { contract: leader, roles: ["Leader"] });
  expect([between(old, next), between(next, old)]).toEqual([undefined, expect.stringContaining("Participant.h")]);
});

it("names a difference in listed clients or partitions, and ignores the clients of an open role", () => {
  const differenceOf = (changes: object, id = "a"): string | undefined => {
    const deployment = deployMembership(program, { ...declaredMembership(program), ...changes }, [
      { role: "Client", id },
    ]);
    return findLayoutDifference(voting.contract, contractOf(deployment, ""));
  };
  expect(differenceOf({}, "web~1")).toBeUndefined();
  expect(differenceOf({ partitions: 2 })).toMatch(/^the partitions of Leader differ/);
  expect(differenceOf({ clients: { Client: ["a"] } })).toBe('the nodes of Client differ: any against ["a"]');
});
