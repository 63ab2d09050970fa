/** Tests the leader's handling of receipts, including those from dishonest storage nodes. */
import rewritten from "../../../samples/kvs/rewritten/index.ts";
import { Leader, receiptText } from "../../../samples/kvs/protocol.ts";
import { publicKeys, sign } from "../../../samples/kvs/signatures.ts";
import { asWritten, run, type TinySystem } from "../../support/tinyNetwork.ts";

const SECRET = "the storage nodes' secret";
const STORAGES = ["one", "two", "three"];
const around: Pick<TinySystem, "members" | "configuration"> = {
  members: { Client: ["alice", "bob"], Storage: STORAGES, Leader: ["leader"] },
  configuration: { Leader: ["the leader's secret", publicKeys(SECRET, STORAGES)] },
};

type Delivery = Parameters<typeof run>[1][number];

function receipt(
  storage: string,
  collisions: number,
  { value = "v", client = "alice", signed = collisions }: { value?: string; client?: string; signed?: number } = {},
): Delivery {
  return {
    to: { role: "Leader", id: "leader" },
    handler: "stored",
    payload: { value, client, collisions, signature: sign(SECRET, storage, receiptText(value, signed)) },
    from: { role: "Storage", id: storage },
  };
}

/** Lists the receivers and names of the messages, without payloads. */
const told = (seen: readonly string[]): readonly string[] => seen.map((line) => line.split(" ").slice(1, 3).join(" "));

describe.each([
  ["as written", asWritten([Leader])],
  ["rewritten", rewritten],
])("the leader, %s", (_, system) => {
  const leader = { ...system, ...around };

  it("certifies a value when all receipts agree", () => {
    const seen = run(leader, [receipt("one", 4), receipt("two", 4), receipt("three", 4)]);
    expect(told(seen)).toEqual(["alice certified"]);
    for (const storage of STORAGES) expect(seen[0]).toContain(`"storage":"${storage}"`);
  });

  it("waits for every storage node, even if one replies repeatedly", () => {
    expect(run(leader, [receipt("one", 4), receipt("two", 4), receipt("two", 4)])).toEqual([]);
  });

  it("notifies all clients once when two receipts differ, and the writer when all have arrived", () => {
    expect(told(run(leader, [receipt("one", 0), receipt("two", 1)])).toSorted()).toEqual([
      "alice inconsistent",
      "bob inconsistent",
    ]);
    const seen = told(run(leader, [receipt("one", 0), receipt("two", 1), receipt("three", 2)]));
    expect(seen.toSorted()).toEqual(["alice disputed", "alice inconsistent", "bob inconsistent"]);
  });

  it("detects conflicting receipts from one storage node", () => {
    const seen = told(run(leader, [receipt("one", 0), receipt("one", 1)]));
    expect(seen.toSorted()).toEqual(["alice inconsistent", "bob inconsistent"]);
  });

  it("tracks each value separately", () => {
    expect(run(leader, [receipt("one", 0), receipt("two", 1, { value: "w" })])).toEqual([]);
  });

  it("ignores a receipt that its sender has not signed", () => {
    expect(run(leader, [receipt("one", 0), receipt("two", 1, { signed: 0 })])).toEqual([]);
  });

  it("answers every client that has put the value", () => {
    const seen = told(run(leader, [receipt("one", 0), receipt("two", 0, { client: "bob" }), receipt("three", 0)]));
    expect(seen).toEqual(["alice certified", "bob certified"]);
  });
});
