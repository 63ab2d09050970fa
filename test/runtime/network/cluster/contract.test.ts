import type { Schema } from "../../../../decorators/schema.ts";
import { objectOf } from "../../../../runtime/network/cluster/clusterFile.ts";
import { contractOf, findIncompatibility, type Contract } from "../../../../runtime/network/cluster/contract.ts";
import { declaredMembership, deployMembership } from "../../../../runtime/kernel/system/membership.ts";
import rewritten from "../../../../samples/voting/rewritten/index.ts";
import system from "../../../../samples/voting/run.ts";

const [STRING, NUMBER] = [{ kind: "string" }, { kind: "number" }] as const;
const list = (name: string, more = {}): Schema => objectOf({ "next?": { kind: "reference", name }, ...more });
const withPayload = (payload: Schema, definitions = {}): Contract => ({
  wire: 8,
  routing: "r",
  build: "",
  messages: { "R.h": payload },
  definitions,
});

it.each<readonly [string, Contract, Contract, boolean]>([
  [
    "an added optional property",
    withPayload(objectOf({ a: STRING })),
    withPayload(objectOf({ "b?": NUMBER, a: STRING })),
    true,
  ],
  [
    "an added required property",
    withPayload(objectOf({ a: STRING })),
    withPayload(objectOf({ a: STRING, b: NUMBER })),
    false,
  ],
  [
    "a property that became optional",
    withPayload(objectOf({ a: STRING })),
    withPayload(objectOf({ "a?": STRING })),
    false,
  ],
  [
    "an optional property of another type",
    withPayload(objectOf({ "a?": STRING })),
    withPayload(objectOf({ "a?": NUMBER })),
    false,
  ],
  [
    "a reordered union",
    withPayload({ kind: "union", members: [STRING, NUMBER] }),
    withPayload({ kind: "union", members: [NUMBER, STRING] }),
    true,
  ],
  [
    "a wider union",
    withPayload({ kind: "union", members: [STRING] }),
    withPayload({ kind: "union", members: [NUMBER, STRING] }),
    false,
  ],
  [
    "a renamed recursive type",
    withPayload(list("A"), { A: list("A") }),
    withPayload(list("B"), { B: list("B", { "n?": NUMBER }) }),
    true,
  ],
  [
    "a changed recursive type",
    withPayload(list("A"), { A: list("A") }),
    withPayload(list("B"), { B: list("B", { n: NUMBER }) }),
    false,
  ],
])("compares two versions with %s", (_, one, other, isCompatible) => {
  expect(
    [findIncompatibility(one, other), findIncompatibility(other, one)].map((problem) => problem === undefined),
  ).toEqual([isCompatible, isCompatible]);
});

it("includes listed clients and partitions in the routing digest, but not the clients of an open role", () => {
  const program = { system, rewritten };
  const routingOf = (changes: object, id?: string): string =>
    contractOf(
      deployMembership(
        program,
        { ...declaredMembership(program), ...changes },
        id === undefined ? [] : [{ role: "Client", id }],
      ),
      "",
    ).routing;
  expect(routingOf({}, "web.1")).toBe(routingOf({}));
  expect(new Set([routingOf({}), routingOf({ partitions: 2 }), routingOf({ clients: { Client: ["a"] } })]).size).toBe(
    3,
  );
});
