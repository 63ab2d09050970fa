import * as fc from "fast-check";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { printInstance } from "../../../../runtime/wire/address.ts";
import { NodeClock, type ClockReading } from "../../../../runtime/tcp/cluster/nodeClock.ts";
import { banking, rewrittenBanking } from "../../host/banking.ts";
import { controlFrame } from "../../../../runtime/tcp/transport/control.ts";
import { handshake, intrude, Network, select, send, until } from "../transport/network.ts";

const NAMES = ["a", "b", "c"] as const;
type Name = (typeof NAMES)[number];
const [TODAY, DAY] = [1_800_000_000_000, 86_400_000];

/** Three processes, whose machines have the given skews and different ages. */
function siblings(skews: Record<Name, number>, volatile: readonly string[] = NAMES) {
  let time = 0;
  const create = (name: Name): NodeClock =>
    new NodeClock(
      { processes: NAMES, volatile, exchangeMessages: volatile.length > 0 },
      { now: () => TODAY + time + skews[name], elapsed: () => time + DAY * NAMES.indexOf(name) },
    );
  const clocks = { a: create("a"), b: create("b"), c: create("c") };
  const tell = (from: Name, to: Name): void => clocks[to].hear(from, clocks[from].read());
  const beat = (): void => NAMES.forEach((from) => NAMES.forEach((to) => from !== to && tell(from, to)));
  return { ...clocks, skews, tell, beat, wait: (milliseconds: number) => (time += milliseconds) };
}

it("never goes back along a chain of messages, whatever the skews and delays", async () => {
  const [skew, name] = [fc.integer({ min: -DAY, max: DAY }), fc.constantFrom(...NAMES)];
  const steps = fc.array(fc.tuple(name, fc.nat(), fc.nat(5000)), { size: "medium" });
  await fc.assert(
    fc.property(fc.record({ a: skew, b: skew, c: skew }), steps, (skews, all) => {
      const node = siblings(skews);
      for (const one of NAMES) node[one].start((node.wait(83), 1));
      const sent: { from: Name; now: number; elapsed: number; reading: ClockReading }[] = [];
      for (const [at, choice, delay] of all) {
        const clock = node[at];
        sent.push({ from: at, now: clock.now(), elapsed: clock.elapsed(), reading: clock.read() });
        node.wait(delay);
        const { from, now, elapsed, reading } = sent[choice % sent.length] as (typeof sent)[number];
        if (from !== at) clock.hear(from, reading);
        expect(clock.now()).toBeGreaterThanOrEqual(now);
        expect(clock.elapsed()).toBeGreaterThanOrEqual(elapsed);
      }
    }),
  );
});

it("gives a revocation a time between those of the logins around it, without ties", () => {
  const { a, b, c, tell, wait } = siblings({ a: 100, b: 0, c: -100 });
  const before = a.now();
  wait(5);
  tell("a", "b");
  const revoked = b.now();
  tell("b", "c");
  wait(5);
  expect([before < revoked, revoked < c.now()]).toEqual([true, true]);
});

it("measures the skew of the machines, also by a late heartbeat", () => {
  const { a, b, beat, wait } = siblings({ a: 100, b: 0, c: -5000 });
  beat();
  const late = a.read();
  wait(4500);
  beat();
  b.hear("a", late);
  expect(b.skews.map(([name, skew]) => [name, Math.round(skew)])).toEqual([
    ["a", 100],
    ["c", -5000],
  ]);
});

it("returns from the future once the wrong machine has been corrected", () => {
  const { a, b, c, skews, beat } = siblings({ a: DAY, b: 0, c: 0 });
  beat();
  const inFlight = a.read();
  expect(b.now()).toBe(TODAY + DAY);
  skews.a = 0;
  beat();
  b.hear("a", inFlight);
  expect([a.now(), b.now(), c.now()]).toEqual([TODAY, TODAY, TODAY]);
});

it("takes the elapsed time only from its own node incarnation", () => {
  const { a, b, c, beat, wait } = siblings({ a: 0, b: 0, c: 0 });
  a.start(1);
  wait(DAY);
  beat();
  b.start(1);
  c.start(2);
  beat();
  expect([b.elapsed(), c.elapsed()]).toEqual([DAY + 1, 1]);
});

it("does not end the leases of a process that has restarted alone when it meets an older sibling", () => {
  const { a, b, c, beat, wait } = siblings({ a: 0, b: 0, c: 0 }, []);
  a.start(0);
  wait(DAY);
  for (const clock of [b, c]) clock.start(0);
  const granted = b.elapsed();
  beat();
  expect([b.elapsed(), c.elapsed()]).toEqual([granted, a.elapsed()]);
});

it("only measures the skew between partitions that serve without each other", () => {
  const { a, b, beat } = siblings({ a: 30_000, b: 0, c: 0 }, []);
  beat();
  expect([a.now(), b.now(), b.skews[0]]).toEqual([TODAY + 30_000, TODAY, ["a", 30_000]]);
});

describe("on a link", () => {
  let network: Network;
  beforeEach(() => void (network = new Network()));
  afterEach(() => network.close());

  it("arrives before the message that follows a reading", async () => {
    const deployment = deploy(banking, { rewritten: rewrittenBanking });
    const [first = "", second = ""] = select(deployment, "Bank").map(printInstance);
    const { a, b, skews } = siblings({ a: 0, b: 0, c: 0 });
    const times: number[] = [];
    const sender = await network.start(deployment, first, { nodeClock: a });
    const receiver = await network.start(deployment, second, { nodeClock: b, receive: () => times.push(b.now()) });
    await network.join();
    skews.a = 500;
    const read = a.now();
    send(sender, receiver, "deposit", {});
    await until(() => times.length > 0);
    expect(times).toEqual([read]);
  });

  it("cannot be set by a client", async () => {
    const deployment = deploy(banking);
    const { a, b } = siblings({ a: DAY, b: 0, c: 0 });
    const bank = await network.start(deployment, "Bank", { nodeClock: b });
    await intrude(await network.intruder(bank), handshake(deployment, "Customer"), controlFrame(a.read()));
    expect(b.now()).toBe(TODAY);
  });
});
