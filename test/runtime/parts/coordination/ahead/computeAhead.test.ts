import { createSecretKey } from "node:crypto";
import { createFront, createPrecomputed } from "../../../../../runtime/parts/coordination/ahead/computeAhead.ts";
import { describeResult, describeValues } from "../../../../../runtime/ahead/describeValues.ts";
import type { DeployedHandler, DeployedRole } from "../../../../../runtime/system/deployment.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import { Router } from "../../../../../runtime/system/router.ts";
import type { DeployedInstance } from "../../../../../runtime/wire/address.ts";
import { encodePayload } from "../../../../../runtime/wire/codec/payloadEncoder.ts";
import { numberingOf } from "../../../../../runtime/batches/numbering.ts";
import { PeerAddresses, type Peer } from "../../../../../runtime/batches/peerAddresses.ts";
import { Ask, On, pure, Role } from "riven";
import { instances, system } from "riven/runtime";
import { start } from "../../../../../runtime/embedded/start.ts";

const parse = pure((text: string) => ({ text }));

@Role()
class Server {
  @On() take(m: { text: string }): void {
    parse(m.text);
  }
}

@Role({ external: true })
class Client {
  request(): string {
    return "";
  }
}

/** Lays the system out as a process does in which the function has captured a value. */
function deployWith(captured: unknown) {
  class Front extends Server {
    static readonly computedAhead = { functions: [parse], captured: [captured] };
  }
  const single = { partitions: 1, partitioned: false };
  const routes = {
    components: { main: single, front: { ...single, ahead: { take: {} } } },
    handlers: { take: { component: "main" } },
    timers: {},
  };
  const rewritten = { components: { Server: { main: Server, front: Front } }, routing: { roles: { Server: routes } } };
  return deploy(system({ name: "ahead", roles: [instances(Server, 2)], clients: { driver: Client } }), { rewritten });
}

function connect(ofFront: unknown = 0, ofCore: unknown = 0) {
  const front = createFront(deployWith(ofFront).roles.get("Server") as DeployedRole);
  const core = createPrecomputed(deployWith(ofCore).roles.get("Server") as DeployedRole, {
    predicted: 0,
    unpredicted: 0,
  });
  /** Passes a message whose predictor parses `text`, and returns the calls of its handler. */
  return (text: string) => {
    const forward = front.pack(encodePayload({}), () => front.callPure(parse, [text], () => parse(text)));
    const { callPure } = core.unpack(forward);
    return (operand: string) => callPure(parse, [operand], () => "computed");
  };
}

it("gives a predictor a copy of a result that is part of a constant", () => {
  const constant = { text: "kept" };
  const front = createFront(deployWith(0).roles.get("Server") as DeployedRole);
  front.pack(encodePayload({}), () =>
    Object.assign(front.callPure(parse, ["a"], () => constant) ?? {}, { text: "changed" }),
  );
  expect(constant.text).toBe("kept");
});

const keyOf = (byte: number) => createSecretKey(Buffer.of(byte));

it("gives each call with equal operands its own copy of the result that its message has brought", () => {
  const send = connect();
  const [first, second] = [send("a"), send("b")];
  expect([first("a"), first("b"), second("a")]).toEqual([{ text: "a" }, "computed", "computed"]);
  expect(first("a")).not.toBe(first("a"));
});

it("repeats a call that has thrown on the front, although an earlier message had a result for it", async () => {
  let hasExpired = false;
  const userOf = pure((token: string): string => {
    if (hasExpired) throw new Error("The token has expired.");
    return token;
  });

  @Role()
  class Shop {
    @Ask() order(m: { token: string }): string {
      return userOf(m.token);
    }
  }

  class Front extends Shop {
    static readonly computedAhead = { functions: [userOf], captured: [] };

    override order(m: { token: string }): string {
      return userOf(m.token);
    }
  }

  const single = { partitions: 1, partitioned: false };
  const routes = {
    components: { main: single, front: { ...single, ahead: { order: {} } } },
    handlers: { order: { component: "main" } },
    timers: {},
  };
  const shop = await start({
    system: system({ name: "shop", roles: [instances(Shop, ["shop"])], clients: { driver: Client } }),
    rewritten: { components: { Shop: { main: Shop, front: Front } }, routing: { roles: { Shop: routes } } },
    log: () => undefined,
  });
  const server = shop.connect(Client).at(Shop, "shop");
  await expect(server.order({ token: "ann" })).resolves.toBe("ann");
  hasExpired = true;
  await expect(server.order({ token: "ann" })).rejects.toThrow("expired");
  await shop.stop();
});

it.each([
  ["a closure", { sign: () => "" }],
  ["a getter", Object.defineProperty({}, "secret", { get: () => "", enumerable: true })],
  ["an instance", new Map([["a", [new Client()]]])],
])("refuses to start if a captured constant hides %s", (_, captured) => {
  expect(() => connect(captured)).toThrow("cannot compare");
});

it.each([
  [1, { text: "a" }],
  [2, "computed"],
])("takes a result only from a process with the same constants (key %i)", (byte, expected) => {
  const send = connect({ key: keyOf(1) }, { key: keyOf(byte) });
  expect(send("a")("a")).toEqual(expected);
});

it("accepts results from a sibling, and from no client or other node", () => {
  const deployment = deployWith(0);
  const [main, front, other, , client] = deployment.instances;
  if (!main || !front || !client) throw new Error("An instance is missing.");
  const receive =
    (kind: Peer["kind"], sender = front) =>
    () => {
      const addresses = new PeerAddresses(numberingOf(deployment, [main]), { name: kind, kind, instances: [sender] });
      const handler = deployment.handlers.indexOf(
        deployment.roles.get("Server")?.handlers.get("take")?.onward?.name ?? "",
      );
      addresses.handler(handler, sender.node, main);
    };
  expect(receive("sibling")).not.toThrow();
  expect(receive("server", other)).toThrow("internal channel");
  expect(receive("client", client)).toThrow("internal channel");
});

it("tells apart all operands that a function can", () => {
  const values = [
    0,
    -0,
    "0",
    0n,
    null,
    undefined,
    "\ud800",
    "\ud801",
    [],
    {},
    [undefined],
    new Map([[1, 2]]),
    new Set([1, 2]),
    new Date(1),
    [[], 1],
    [[1]],
    Buffer.of(1),
    Uint8Array.of(1),
    { a: 1, b: 1 },
    { b: 1, a: 1 },
    keyOf(1),
    keyOf(2),
  ];
  const lists = [[], ["ab", "c"], ["a", "bc"], ...values.map((value) => [value])];
  expect(new Set(lists.flatMap((list) => describeValues(list) ?? [])).size).toBe(lists.length);
});

it("describes no operand whose examination would run code, or whose copy would differ", () => {
  const [get, shared] = [jest.fn(), {}];
  const values = [
    Object.defineProperty({}, "a", { get, enumerable: true }),
    new Proxy({}, { getPrototypeOf: get }),
    [shared, shared],
    Array(1),
    Object.assign([1], { extra: 1 }),
    new Client(),
    parse,
  ];
  expect(values.flatMap((value) => describeValues([value]) ?? [])).toEqual([]);
  expect(get).not.toHaveBeenCalled();
});

it("forwards only results that are fresh and writable", () => {
  const [constant, bytes] = [{}, Buffer.of(1, 2)];
  const isForwarded = (compute: () => unknown) => describeResult(compute(), compute) !== undefined;
  expect([() => ({ list: [1] }), () => Buffer.from("ab"), () => undefined].map(isForwarded)).not.toContain(false);
  expect(
    [() => ({ constant }), () => bytes.subarray(1), () => Object.freeze({}), () => keyOf(1)].map(isForwarded),
  ).not.toContain(true);
});

it("spreads every second message of a sender over two fronts", () => {
  const { roles, instances: all } = deployWith(0);
  const [router, fronts] = [new Router(all[0] as DeployedInstance), all.slice(0, 2)];
  const route = roles.get("Server")?.handlers.get("take") as DeployedHandler;
  const next = () => router.destinationOf({ instances: [[], fronts] }, route, {}, { role: "Client", id: "a" });
  const even = Array.from({ length: 466 }, next).filter((_, i) => i % 2 === 0);
  expect(fronts.map((front) => even.filter((one) => one === front).length)).toEqual([117, 116]);
});
