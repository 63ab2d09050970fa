import * as fc from "fast-check";
import { decodePayload } from "../../../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../../runtime/wire/codec/payloadEncoder.ts";
import { FragmentIntake } from "../../../../../runtime/parts/coordination/barriers/fragmentIntake.ts";
import type { Fragment } from "../../../../../runtime/wire/fragment.ts";
import { Fragments, type FragmentHeader } from "../../../../../runtime/parts/coordination/barriers/fragments.ts";
import { mergePayloads } from "../../../../../runtime/parts/coordination/barriers/mergePayloads.ts";
import type { Message } from "../../../../../runtime/wire/message.ts";
import type { MergedColumn } from "../../../../../runtime/wire/routing/routingTable.ts";
import { PATIENCE_SECONDS } from "../../../../../runtime/parts/coordination/barriers/partitionGate.ts";
import type { DeployedAsk, DeployedRole } from "../../../../../runtime/system/deployment.ts";
import { OutcomeUnknown, readReply } from "../../../../../runtime/system/replies.ts";
import { MessageCodec } from "../../../../../runtime/wire/codec/messageCodec.ts";
import { Cluster } from "./cluster.ts";
import { messageTo } from "../../../../support/messages.ts";

const by = "open";

function fragmentOf(
  round: number,
  number: number,
  of: number,
  more: Partial<Fragment> = {},
): FragmentHeader & { fragment: Fragment } {
  const fragment = { epoch: 0, round, ordinal: 1, partition: number, partitions: of, by, ...more };
  return { handler: "opened", from: { role: "Register", id: "register" }, fragment };
}

function messageOf(
  { client }: Cluster,
  { handler, from, fragment }: ReturnType<typeof fragmentOf>,
  value: unknown,
): Message {
  return messageTo(client.instance, handler, from, value, { fragment });
}

function intakeOf(lines: string[]): { readonly cluster: Cluster; readonly intake: FragmentIntake } {
  const cluster = new Cluster({ partitions: 2 });
  const { instance, counters } = cluster.client;
  const role = cluster.deployment.roles.get(instance.role);
  if (role === undefined) throw new Error("The client has no role.");
  return {
    cluster,
    intake: new FragmentIntake({ instance, role, counters, onDrop: (line) => lines.push(line) }),
  };
}

describe("fragments", () => {
  it("complete each message once, despite reordering and duplication", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 4 }),
        fc.integer({ min: 1, max: 5 }),
        fc.array(fc.tuple(fc.nat(), fc.boolean()), { minLength: 60, maxLength: 80 }),
        (of, rounds, choices) => {
          const fragments = new Fragments<FragmentHeader>();
          const pieces = Array.from({ length: rounds * of }, (_, n) => fragmentOf(1 + Math.floor(n / of), n % of, of));
          const whole: number[][] = [];
          for (const [choice, again] of choices) {
            if (pieces.length === 0) break;
            const at = choice % pieces.length;
            const chosen = again ? pieces[at] : pieces.splice(at, 1)[0];
            if (chosen === undefined) continue;
            const { whole: complete } = fragments.add(chosen, chosen.fragment);
            if (complete !== undefined) whole.push(complete.map(({ fragment }) => fragment?.partition ?? -1));
          }
          for (const left of pieces) {
            const { whole: complete } = fragments.add(left, left.fragment);
            if (complete !== undefined) whole.push(complete.map(({ fragment }) => fragment?.partition ?? -1));
          }
          const all = Array.from({ length: of }, (_, n) => n);
          expect(whole).toEqual(Array.from({ length: rounds }, () => all));
          expect(fragments.waiting).toEqual([]);
        },
      ),
    );
  });

  it.each<[string, Partial<Fragment>]>([
    ["another incarnation", { epoch: 1 }],
    ["another message of the activation", { ordinal: 2 }],
    ["another round", { round: 2 }],
    ["another component of the node, which has its own rounds", { by: "close" }],
  ])("from %s belong to another message", (_, other) => {
    const fragments = new Fragments<FragmentHeader>();
    const [first, second] = [fragmentOf(1, 0, 2), fragmentOf(1, 1, 2, other)];
    expect([first, second].map((one) => fragments.add(one, one.fragment))).toEqual([{}, {}]);
    expect(fragments.waiting).toEqual([first, second]);
  });

  it("are dropped, oldest message first, when too many messages stay incomplete for long", () => {
    const fragments = new Fragments<FragmentHeader>(2);
    const pieces = [1, 2, 3].map((round) => fragmentOf(round, 0, 2));
    expect(pieces.map((one) => fragments.add(one, one.fragment))).toEqual([{}, {}, {}]);
    for (let second = 1; second < PATIENCE_SECONDS; second++) expect(fragments.tick()).toEqual([]);
    expect(fragments.tick()).toEqual([[pieces[0]]]);
    const late = fragmentOf(1, 1, 2);
    expect(fragments.add(late, late.fragment)).toEqual({ dropped: [late] }); // reported so that it is counted
    expect(fragments.waiting).toEqual([pieces[1], pieces[2]]);
  });
});

describe("merged fragments", () => {
  it("are dropped when the message is too large to forward", () => {
    const lines: string[] = [];
    const { cluster, intake } = intakeOf(lines);
    const entries = "x".repeat(9_000_000);
    const pieces = [0, 1].map((number) =>
      messageOf(cluster, fragmentOf(1, number, 2), { id: "o", epoch: 1, entries: [{ key: entries, epoch: number }] }),
    );
    expect(pieces.map((one) => intake.accept(one))).toEqual([undefined, undefined]);
    expect(lines).toEqual([
      expect.stringMatching(/^Editor.* 2 fragments of the message opened .* it has 18\d+ bytes or more/),
    ]);
    expect(cluster.client.counters.fragmentsDropped).toBe(2);
  });
});

it("rejects a request whose reply stays incomplete among too many others", () => {
  const { cluster } = intakeOf([]);
  const { instance, counters } = cluster.client;
  const role = cluster.deployment.roles.get(instance.role) as DeployedRole;
  const replies = new Map([["Register.open", [{ path: ["value"] }]]]);
  const intake = new FragmentIntake({ instance, role, replies, counters, onDrop: () => undefined });
  for (let round = 1; round <= 4097; round++) {
    const ask = { component: 0, partition: 0, id: String(round) };
    intake.accept(messageOf(cluster, fragmentOf(round, 0, 2), { value: [] }).with({ ask }));
  }
  const rejections = Array.from({ length: PATIENCE_SECONDS }, () => intake.tick()).flat();
  const ask = { message: "open", codec: new MessageCodec() } as DeployedAsk;
  expect(rejections.map((reply) => [reply.ask?.id, readReply(ask, reply.from, reply)])).toEqual([
    ["1", { error: expect.any(OutcomeUnknown) as Error }],
  ]);
});

describe("the payloads of fragments", () => {
  const order = ((a: number, b: number) => a - b) as (a: never, b: never) => number;
  const merge = (columns: readonly MergedColumn[], ...pieces: readonly unknown[]): unknown =>
    decodePayload(
      mergePayloads(
        pieces.map((value) => encodePayload(value)),
        columns,
      ),
    );

  it("are merged column by column", () => {
    const columns: readonly MergedColumn[] = [
      { path: ["sorted"], order },
      { path: ["list"] },
      { path: ["deep", "map"] },
      { path: ["set"] },
      { path: ["record"] },
      { path: ["nothing"] },
    ];
    const first = {
      id: 1,
      sorted: [2, 5],
      list: ["b"],
      deep: { map: new Map([["x", 1]]) },
      set: new Set([1]),
      record: { a: 1 },
    };
    const second = {
      id: 1,
      sorted: [1, 9],
      list: ["a"],
      deep: { map: new Map([["y", 2]]) },
      set: new Set([2]),
      record: { b: 2 },
    };
    const { deep, set, ...rest } = merge(columns, first, second) as typeof first;
    expect(rest).toEqual({ id: 1, sorted: [1, 2, 5, 9], list: ["b", "a"], record: { a: 1, b: 2 } });
    expect([[...deep.map], [...set]]).toEqual([
      [
        ["x", 1],
        ["y", 2],
      ],
      [1, 2],
    ]);
  });

  it("may omit an optional column at any depth", () => {
    const columns: readonly MergedColumn[] = [{ path: ["list"] }, { path: ["deep", "map"] }];
    expect(merge(columns, { id: 1 }, { id: 1 })).toStrictEqual({ id: 1 });
    expect(merge(columns, { id: 1, deep: {} }, { id: 1, deep: {} })).toStrictEqual({ id: 1, deep: {} });
    expect(() => merge(columns, { id: 1 }, { id: 1, deep: {} })).toThrow(/fragments of a message/);
  });

  it("may be lists themselves", () => {
    expect(merge([{ path: [] }], [1], [], [2])).toEqual([1, 2]);
  });

  it.each<[string, unknown, unknown]>([
    ["differ outside the sealed column", { id: 1, list: [] }, { id: 2, list: [] }],
    ["hold lists of different kinds", { id: 1, list: [] }, { id: 1, list: new Set() }],
    ["hold neither lists nor counts", { id: 1, list: "1" }, { id: 1, list: "2" }],
    ["hold a list on one partition only", { id: 1, list: [1] }, { id: 1 }],
  ])("are refused when they %s", (_, first, second) => {
    expect(() => merge([{ path: ["list"] }], first, second)).toThrow(/fragments of a message/);
  });
});
