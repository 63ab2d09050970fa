/** A request starts the system, and several tenants then call it together. */
import { AsyncLocalStorage } from "node:async_hooks";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { instances, start, system } from "riven/runtime";
import { Archive, Client, printer, Shop } from "./tenants/protocol.ts";
import rewritten from "./tenants/rewritten/index.ts";

const shop = system({ name: "shop", roles: [instances(Shop, ["s"]), instances(Archive, ["a"])] });
const TENANTS = ["a", "b", "c", "d", "e", "f"];
const CAUSED = [
  "at once",
  "after an await",
  "through a message",
  "from a timeout",
  "from a loan",
  "from a round",
  "from a named timer",
  "in a client's answer",
];

const storage = new AsyncLocalStorage<string>();
const data = mkdtempSync(join(tmpdir(), "riven-contexts-"));
afterAll(() => {
  storage.disable();
  rmSync(data, { recursive: true });
});

it.each([undefined, 3])("calls back in the context of the cause, or in none, with %s threads", async (threads) => {
  const uncaused = ["at the start", "periodically", "in the factory", "in a listener"];
  if (threads === undefined) uncaused.push("in a sink");
  const expected = [
    ...CAUSED.flatMap((path) => TENANTS.map((tenant) => `${path} for ${tenant}: ${tenant}`)),
    ...uncaused.map((path) => `${path} for none: undefined`),
  ];
  const seen = new Set<string>();
  const paths = new Set<string>();
  let onComplete: () => void;
  const completed = new Promise<void>((resolve) => (onComplete = resolve));
  const note = (path: string, tenant = "none"): void => {
    seen.add(`${path} for ${tenant}: ${String(storage.getStore())}`);
    if (paths.add(path + tenant).size === expected.length) onComplete();
  };
  const audit = (): object => {
    note("in the factory");
    return { note };
  };
  printer.write = () => note("in a sink");

  const options = { system: shop, rewritten, threads, data: join(data, String(threads)), ports: { audit } };
  const running = await storage.run("first", () => start(options));
  const client = storage.run("first", () => running.connect(Client));
  client.on("changed", () => note("in a listener"));
  client.answer("confirm", ({ tenant }) => note("in a client's answer", tenant));
  const serve = async (tenant: string): Promise<void> => {
    await client.ask(Shop, "s", "visit", { tenant });
    await client.ask(Shop, "s", "move", { tenant, to: "a" });
    await client.ask(Shop, "s", "reset", { tenant });
    await client.send(Archive, "a", "remind", { tenant });
  };
  await Promise.all([completed, ...TENANTS.map((tenant) => storage.run(tenant, serve, tenant))]);
  await running.stop();
  expect([...seen].sort()).toEqual(expected.sort());
});
