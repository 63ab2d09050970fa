import { On, Role, type Ref } from "../../../decorators/index.ts";
import { decodePayload } from "../../../runtime/wire/codec/payloadDecoder.ts";
import type { Deployment } from "../../../runtime/system/deployment.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import type { ComponentHost } from "../../../runtime/host/componentHost.ts";
import { createHost, type HostOptions } from "../../support/observedHost.ts";
import { type Message, MAX_FORWARD_BYTES, MAX_PAYLOAD_BYTES } from "../../../runtime/wire/message.ts";
import { printInstance, type DeployedInstance } from "../../../runtime/wire/address.ts";
import { partitionOf } from "../../../runtime/wire/routing/partitionOf.ts";
import { instances, system } from "../../../runtime/system/declareSystem.ts";
import { banking, Depositor, rewrittenBanking, type Customer } from "./banking.ts";
import type { ActivationFailure, DeadLetter } from "../../../runtime/host/interfaces/step.ts";
import { messageTo } from "../../support/messages.ts";

interface Stage {
  readonly host: ComponentHost;
  /** The emitted messages, grouped by turn. */
  readonly emitted: (readonly Message[])[];
  readonly failures: ActivationFailure[];
  readonly lost: DeadLetter[];
}

function host(deployment: Deployment, name: string, options: Partial<HostOptions> = {}): Stage {
  const instance = deployment.instances.find((candidate) => printInstance(candidate) === name);
  if (instance === undefined) throw new Error(`No ${name} among ${deployment.instances.map(printInstance).join(", ")}`);
  const stage = {
    emitted: [] as (readonly Message[])[],
    failures: [] as ActivationFailure[],
    lost: [] as DeadLetter[],
  };
  const created = createHost({
    deployment,
    instance,
    emit: (messages) => stage.emitted.push(messages),
    onFailure: (failure) => stage.failures.push(failure),
    onDeadLetter: (letter) => stage.lost.push(letter),
    ...options,
  });
  return { host: created, ...stage };
}

function message(handler: string, payload: unknown, role = "Customer", id = "customer-1"): Message {
  // A host does not read the destination.
  return messageTo(asWritten.instances[0] as DeployedInstance, handler, { role, id }, payload);
}

/** Formats messages as text. */
function shown(stage: Stage): readonly string[] {
  return stage.emitted
    .flat()
    .map(
      ({ destination, handler, from, payload }) =>
        `${from.role}/${from.id} -> ${printInstance(destination)} ${handler} ${JSON.stringify(decodePayload(payload))}`,
    );
}

const asWritten = deploy(banking, { clients: 2 });

describe("an activation", () => {
  it("emits messages to the sender and to members after the handler returns", () => {
    const bank = host(asWritten, "Bank/bank#main.0");
    bank.host.deliver(message("deposit", { id: "d1", amount: 5 }));
    bank.host.deliver(message("deposit", { id: "d2", amount: 5 }, "Customer", "customer-2"));
    bank.host.deliver(message("deposit", { id: "d3", amount: 1 }));
    expect(shown(bank)).toEqual([
      'Bank/bank -> Customer/customer-1#main.0 confirmed {"id":"d1","balance":5}',
      'Bank/bank -> Customer/customer-2#main.0 confirmed {"id":"d2","balance":5}',
      'Bank/bank -> Customer/customer-1#main.0 confirmed {"id":"d3","balance":6}',
    ]);
  });

  it("that throws keeps its earlier writes and sends, and is reported", () => {
    const bank = host(asWritten, "Bank/bank#main.0");
    bank.host.deliver(message("deposit", { id: "d1", amount: 5 }));
    bank.host.deliver(message("deposit", { id: "d2", amount: -9 }));
    bank.host.deliver(message("deposit", { id: "d3", amount: 10 }));
    expect(shown(bank).map((line) => line.slice(line.indexOf("{")))).toEqual([
      '{"id":"d1","balance":5}',
      '{"id":"d2","balance":-4}',
      '{"id":"d3","balance":6}',
    ]);
    expect(bank.failures).toMatchObject([{ handler: "deposit", error: { message: "customer-1 is overdrawn" } }]);
    expect(bank.host.counters).toMatchObject({ activations: 3, failures: 1, sent: 3, deadLetters: 0 });
  });

  it("captures a payload at the send statement", () => {
    const bank = host(asWritten, "Bank/bank#main.0");
    bank.host.deliver(message("change", { list: [1] }));
    expect(bank.emitted[0]?.map(({ payload }) => decodePayload(payload))).toEqual([{ list: [1] }, { list: [1, 99] }]);
  });

  it("may change its message", () => {
    const bank = host(asWritten, "Bank/bank#main.0");
    bank.host.deliver(message("spoil", { list: [] }));
    expect(bank.failures).toEqual([]);
  });

  it.each([
    ["sends a reference", "sendRef", undefined, /payload\.list\[0\] is a reference to a node/],
    ["returns a native promise", "wait", undefined, /riven\/register/],
  ])("fails when the handler %s", (_, handler, payload, reason) => {
    const bank = host(asWritten, "Bank/bank#main.0");
    bank.host.deliver(message(handler, payload));
    expect(bank.emitted).toEqual([]);
    expect(bank.failures.map(({ error }) => String(error))).toEqual([expect.stringMatching(reason)]);
  });

  it("fails without side effects on a malformed payload", () => {
    const bank = host(asWritten, "Bank/bank#main.0");
    bank.host.deliver(message("deposit", {}).with({ payload: Uint8Array.from([0xff]) }));
    bank.host.deliver(message("deposit", { id: "d1", amount: 5 }));
    expect([bank.failures.length, bank.emitted.length]).toEqual([1, 1]);
  });

  it("cannot send after it has ended", () => {
    let escaped: Ref<Customer> | undefined;
    @Role()
    class Leaky {
      @On() keep(_m: unknown, from: Ref<Customer>): void {
        escaped = from;
      }
    }
    const deployment = deploy(
      system({ name: "leaky", roles: [instances(Leaky, 1)], clients: { driver: class extends Depositor {} } }),
    );
    const leaky = host(deployment, "Leaky/leaky-1#main.0");
    leaky.host.deliver(message("keep", {}));
    expect(() => {
      escaped?.confirmed({ id: "late", balance: 0 });
    }).toThrow(/outside a handler/);
  });
});

describe("dead letters", () => {
  it("include messages to unknown ids", () => {
    const bank = host(asWritten, "Bank/bank#main.0");
    bank.host.deliver(message("notify", { customer: "customer-9" }));
    expect(bank.emitted).toEqual([]);
    expect(bank.lost).toMatchObject([{ handler: "confirmed", reason: "there is no Customer/customer-9" }]);
    expect(bank.host.counters).toMatchObject({ failures: 0, deadLetters: 1 });
  });

  const large = { id: "x".repeat(MAX_PAYLOAD_BYTES), amount: 5 };

  it("include messages too large for a frame", () => {
    const bank = host(asWritten, "Bank/bank#main.0");
    bank.host.deliver(message("deposit", large));
    expect(bank.emitted).toEqual([]);
    expect(bank.lost).toMatchObject([
      { handler: "confirmed", reason: expect.stringMatching(/^it has 167\d+ bytes/) as string },
    ]);
  });

  const oversized = { id: "x".repeat(MAX_FORWARD_BYTES), amount: 5 };

  it("exclude a forward that is larger than any message, which its receiver accepts", () => {
    const deployment = deploy(banking, { rewritten: rewrittenBanking });
    const main = host(deployment, "Bank/bank#main.0");
    main.host.deliver(message("deposit", large));
    const forwards = main.emitted.flat().filter(({ handler }) => handler === "confirm");
    expect(
      forwards.map((forward) => host(deployment, printInstance(forward.destination)).host.findInputProblem(forward)),
    ).toEqual([undefined]);
  });

  it("exclude oversized forwards, which fail the activation", () => {
    const main = host(deploy(banking, { rewritten: rewrittenBanking }), "Bank/bank#main.0", { tracksAll: true });
    main.host.deliver(message("deposit", oversized));
    expect([main.emitted, main.lost]).toEqual([[], []]);
    expect(main.failures.map(({ error }) => String(error))).toEqual([
      expect.stringMatching(/^RangeError: confirm is not forwarded, because it has 268\d+ bytes/),
    ]);
  });

  it("exclude oversized forwards, which stop an instance that cannot undo its writes", () => {
    const onCrash = jest.fn();
    const main = host(deploy(banking, { rewritten: rewrittenBanking }), "Bank/bank#main.0", {
      tracksAll: false,
      onCrash,
    });
    main.host.deliver(message("deposit", oversized));
    main.host.deliver(message("deposit", { id: "d", amount: 1 }));
    expect([main.emitted, main.lost, onCrash.mock.calls.length]).toEqual([[], [], 1]);
  });

  it("exclude external payloads above half of the limit, which are rejected on arrival", () => {
    const bank = host(asWritten, "Bank/bank#main.0");
    const problemOf = (length: number): string | undefined =>
      bank.host.findInputProblem(message("deposit", { id: "x".repeat(length), amount: 5 }));
    expect(problemOf(MAX_PAYLOAD_BYTES / 2 - 100)).toBeUndefined();
    expect(problemOf(MAX_PAYLOAD_BYTES / 2)).toMatch(/the limit is 8388096/);
  });

  it("include messages without a handler or from an unknown sender", () => {
    const bank = host(asWritten, "Bank/bank#main.0");
    bank.host.deliver(message("withdraw", {}));
    bank.host.deliver(message("deposit", { id: "d", amount: 1 }, "Thief", "thief-1"));
    bank.host.deliver(message("deposit", { id: "d", amount: 1 }, "Customer", "customer-9"));
    expect(bank.lost.map(({ reason }) => reason)).toEqual([
      "Bank/bank#main.0 does not handle it",
      "it comes from Thief/thief-1, which is not part of this system",
      "it comes from Customer/customer-9, which is not part of this system",
    ]);
    expect(bank.host.counters).toMatchObject({ activations: 0, failures: 0, sent: 0, deadLetters: 3 });
  });
});

describe("start handlers and timers", () => {
  it("run as activations when fired", () => {
    const bank = host(asWritten, "Bank/bank#main.0");
    expect(bank.host.timers).toEqual([{ handler: "tick", milliseconds: 1000 }]);
    bank.host.start();
    bank.host.fire("tick");
    bank.host.fire("tick");
    expect(bank.emitted.map((messages) => messages.map(({ payload }) => decodePayload(payload)))).toEqual([
      [
        { bank: "bank", started: 1 },
        { bank: "bank", started: 1 },
      ],
      [
        { bank: "bank", started: 1 },
        { bank: "bank", started: 1 },
      ],
      [
        { bank: "bank", started: 2 },
        { bank: "bank", started: 2 },
      ],
    ]);
  });

  it("`others` excludes the node itself", () => {
    const auditor = host(asWritten, "Auditor/auditor-1#main.0");
    auditor.host.deliver(message("opened", { bank: "bank", started: 7 }, "Bank", "bank"));
    expect(shown(auditor)).toEqual(['Auditor/auditor-1 -> Auditor/auditor-2#main.0 counted {"list":[7]}']);
  });
});

describe("drivers", () => {
  it("issue operations and identify the one that a message completes", () => {
    const customer = host(asWritten, "Customer/customer-2#main.0");
    expect(customer.host.issuesOperations).toBe(true);
    expect(customer.host.request(3)).toBe("customer-2:3");
    expect(shown(customer)).toEqual([
      'Customer/customer-2 -> Bank/bank#main.0 deposit {"id":"customer-2:3","amount":1}',
    ]);
    expect(customer.host.deliver(message("confirmed", { id: "customer-2:3", balance: 1 }, "Bank", "bank"))).toBe(
      "customer-2:3",
    );
  });
});

class Handless {
  readonly balances = new Map<string, number>();
}

describe("components of a rewritten role", () => {
  const rewritten = deploy(banking, { rewritten: rewrittenBanking, clients: 2, partitions: 4 });

  it("forward under the original sender's id, routed by the forward's key", () => {
    const main = host(rewritten, "Bank/bank#main.0");
    main.host.deliver(message("deposit", { id: "d1", amount: 5 }, "Customer", "customer-2"));
    const partition = String(partitionOf(["d1", "customer-2"], 4));
    expect(shown(main)).toEqual([
      `Customer/customer-2 -> Bank/bank#clerk.${partition} confirm {"id":"d1","balance":5}`,
    ]);
  });

  it("answer under the logical id of their node", () => {
    const clerk = host(rewritten, "Bank/bank#clerk.2");
    clerk.host.deliver(message("confirm", { id: "d1", balance: 5 }, "Customer", "customer-2"));
    expect(shown(clerk)).toEqual(['Bank/bank -> Customer/customer-2#main.0 confirmed {"id":"d1","balance":5}']);
  });

  it("forward under their own id when no message caused the activation", () => {
    const main = host(rewritten, "Bank/bank#main.0");
    main.host.start();
    expect(shown(main)).toEqual(['Bank/bank -> Bank/bank#clerk.0 opening {"bank":"bank"}']);
  });

  it("run their timers in one partition only", () => {
    const timersOf = (name: string): number => host(rewritten, name).host.timers.length;
    expect([timersOf("Bank/bank#main.0"), timersOf("Bank/bank#clerk.0")]).toEqual([1, 0]);
  });

  it("must have the methods that the routing table names", () => {
    const broken = deploy(banking, {
      rewritten: { ...rewrittenBanking, components: { Bank: { main: Handless, clerk: Handless } } },
    });
    expect(() => host(broken, "Bank/bank#main.0")).toThrow(
      /Handless has no method deposit, which the routing table sends to it/,
    );
  });
});
