/** No well-typed request stops a sample's service for other clients. */
import type { SimulatedRun } from "../../tools/simulator/index.ts";
import { seal } from "../../bench/rset/cipher.ts";
import { CLIENT_CIPHER } from "../../bench/rset/workload.ts";
import { receivedBy, runScript, type ScriptedMessage } from "../support/scriptedClients.ts";
import { loadSample } from "./sampleNames.ts";

const NUMBERS = [1e300, Infinity, -Infinity, 2 ** 53, 2 ** 53 - 1, 2 ** 31, -1, 0.5];

describe.each(["as written", "rewritten"])("%s", (form) => {
  /** Runs a script, and expects that the run ends and that no activation fails. */
  async function run(name: string, script: readonly ScriptedMessage[]): Promise<SimulatedRun> {
    const { system, rewritten } = await loadSample(name);
    const result = runScript(system, form === "rewritten" ? rewritten : undefined, script);
    const failures = result.activations.flatMap(({ fragments }) => fragments.flatMap(({ failure }) => failure ?? []));
    expect({ ...result, failures }).toMatchObject({ isQuiescent: true, failures: [], problems: [], rejections: [] });
    return result;
  }

  describe("Multi-Paxos", () => {
    const get = { kind: "get", key: "k" };
    const request = (client: string, sequence: number, answered: number, operation: object): ScriptedMessage => [
      client,
      "Proposer.request",
      { sequence, answered, operation },
    ];

    it.each(NUMBERS)("serves others after a command with the number %s", async (number) => {
      const script = [
        request("evil", 0, 0, get),
        request("evil", 1, number, get),
        request("evil", number, number + 2, get),
      ];
      const result = await run("paxos", [...script, request("good", 0, 0, { kind: "put", key: "k", value: "v" })]);
      expect(receivedBy(result, "good")).toEqual([["replied", { sequence: 0, value: "v" }]]);
    });

    it("rejects a null operation with its path, and serves others", async () => {
      const { system, rewritten } = await loadSample("paxos");
      const poison: ScriptedMessage = ["evil", "Proposer.request", { sequence: 0, answered: 0, operation: null }];
      const result = runScript(system, form === "rewritten" ? rewritten : undefined, [
        poison,
        request("good", 0, 0, get),
      ]);
      expect(result.rejections).toEqual([expect.stringContaining("payload.operation is null")]);
      expect(receivedBy(result, "good")).toEqual([["replied", { sequence: 0, value: "" }]]);
    });

    it("keeps values within the message size limit", async () => {
      const value = "v".repeat(65_536);
      const result = await run("paxos", [
        request("evil", 0, 0, { kind: "put", key: "k", value: `${value}v` }),
        request("evil", 1, 0, { kind: "put", key: "k", value }),
        request("evil", 2, 0, { kind: "append", key: "k", value }),
        request("good", 0, 0, get),
      ]);
      expect(receivedBy(result, "evil")[0]).toEqual(["refused", { sequence: 0 }]);
      expect(receivedBy(result, "good")).toEqual([["replied", { sequence: 0, value }]]);
    });
  });

  describe("the lock server", () => {
    it.each(NUMBERS)("passes a lock on after a lease of %s", async (lease) => {
      const result = await run("lock-server", [
        ["good", "LockServer.acquire", { lock: "a", request: 1, lease: 10 }],
        ["evil", "LockServer.acquire", { lock: "a", request: lease, lease }],
        ["good", "LockServer.release", { lock: "a", token: 1 }],
        ["good", "LockServer.acquire", { lock: "a", request: 2, lease: 10 }],
      ]);
      expect(receivedBy(result, "good")).toContainEqual(["granted", { lock: "a", request: 2, token: 3 }]);
    });

    it.each(NUMBERS)("lets the holder write after a write with the token %s", async (token) => {
      const result = await run("lock-server", [
        ["evil", "Store.write", { lock: "a", token, text: "" }],
        ["good", "Store.write", { lock: "a", token: 1, text: "" }],
      ]);
      expect(receivedBy(result, "good")).toEqual([["written", { lock: "a", token: 1 }]]);
    });

    it("accepts every token that the server has issued", async () => {
      const grants = Array.from({ length: 101 }, (_, n): ScriptedMessage[] => [
        ["good", "LockServer.acquire", { lock: "a", request: n, lease: 10 }],
        ["good", "LockServer.release", { lock: "a", token: n + 1 }],
      ]);
      const result = await run("lock-server", [
        ...grants.flat(),
        ["good", "Store.write", { lock: "a", token: 101, text: "" }],
      ]);
      expect(receivedBy(result, "good").at(-1)).toEqual(["written", { lock: "a", token: 101 }]);
    });
  });

  it("a cart stays small enough for one message", async () => {
    const tags = Array.from({ length: 1001 }, (_, n) => String(n));
    const result = await run("crdt-cart", [
      ["evil", "Replica.add", { cart: "c", tag: "t", item: "i".repeat(257) }],
      ["evil", "Replica.remove", { cart: "c", request: "r", tags }],
      ["evil", "Till.checkout", { cart: "c".repeat(257) }],
      ["good", "Till.checkout", { cart: "c" }],
    ]);
    expect(receivedBy(result, "evil").map(([message]) => message)).toEqual(["refused", "refused", "refused"]);
    expect(receivedBy(result, "good")).toEqual([["ordered", { cart: "c", pieces: [] }]]);
  });

  it("the replicated set serves a client that adopts an infinite ballot", async () => {
    const insert = (id: string, ballot: number): ScriptedMessage => [
      id.slice(0, 4),
      "Leader.insert",
      { id, ballot, sealed: seal(CLIENT_CIPHER, `request ${id}`, id) },
    ];
    const result = await run("rset/monotonic", [
      insert("evil:0", Infinity),
      insert("good:0", 1),
      insert("good:1", Infinity),
    ]);
    expect(receivedBy(result, "good")).toMatchObject([
      ["refused", { ballot: Infinity }],
      ["inserted", { id: "good:1" }],
    ]);
  });
});
