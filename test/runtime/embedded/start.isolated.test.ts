/** Uses an embedded system as an application's test does. */
import { After, Ask, Durable, On, Role, timers, type Ref } from "riven";
import { instances, system, type EmbeddedSystem } from "riven/runtime";
import { start } from "../../support/start.ts";

@Role({ external: true })
class Client {
  echoed(_: { key: string }): void {}
}

@Role()
class Locks {
  @Durable() private readonly held = new Set<string>();
  private readonly timers = timers<"expire">();

  @Ask() acquire({ key }: { key: string }): void {
    if (this.held.has(key)) throw new Error("taken");
    this.held.add(key);
    this.timers.expire.set(60_000, key);
  }
  @After("expire") expire(key: string): void {
    this.held.delete(key);
  }
  @On() echo(m: { key: string }, from: Ref<Client>): void {
    from.echoed(m);
  }
}

class Driver extends Client {
  request(): undefined {}
}

let app: EmbeddedSystem;

beforeEach(async () => {
  jest.useFakeTimers();
  const locks = system({ name: "locks", roles: [instances(Locks, ["locks"])], clients: { driver: Driver } });
  app = await start({ system: locks, log: () => undefined });
});
afterEach(() => app.stop());

it("answers under fake timers, which control the timers of its roles", async () => {
  const client = app.connect(Client);
  const locks = client.at(Locks, "locks");
  await client.call(Locks, "locks", "echo", { key: "a" }, { answers: ["echoed"], by: "key" });
  await locks.acquire({ key: "a" });
  await expect(locks.acquire({ key: "a" })).rejects.toThrow("taken");
  jest.advanceTimersByTime(60_000);
  await locks.acquire({ key: "a" });
});

it("gives a rejection the frame of its caller, and after many calls that of the function that awaits it", async () => {
  const locks = app.connect(Client).at(Locks, "locks");
  const stackOf = (call: Promise<void>): Promise<unknown> => call.catch((error: unknown) => (error as Error).stack);
  const calls = (): Promise<void> => locks.acquire({ key: "a" });
  const awaits = async (): Promise<void> => {
    await calls();
  };
  await calls();
  expect(await stackOf(calls())).toMatch(/^Error: taken\n.*\n +at .*start\.isolated\.test\.ts/);
  await Promise.allSettled(Array.from({ length: 1000 }, calls));
  expect(await stackOf(awaits())).toMatch(/at (async )?awaits .*start\.isolated\.test\.ts/);
});
