import { service, stop, type RunningService } from "riven/runtime";
import { partitionOf } from "../../../runtime/wire/routing/partitionOf.ts";
import { Accounts } from "./keys/accounts.ts";
import { Sessions } from "./keys/sessions.ts";

const NAMES = ["ada", "bob", "cy", "dee", "eve", "fay", "gus", "hal"];
const OPTIONS = { secret: "pepper" };

/** Makes all calls of a script without waiting, and compares their outcomes with those of the class. */
async function expectSameOutcomes<Target>(
  [plain, running]: readonly [Target, Target],
  script: (target: Target) => readonly (() => unknown)[],
): Promise<void> {
  const outcomesOf = (target: Target): Promise<unknown[]> =>
    Promise.all(script(target).map((call) => Promise.try(call).catch((error: unknown) => String(error))));
  expect(await outcomesOf(running)).toEqual(await outcomesOf(plain));
}

describe("computed keys and helper objects", () => {
  type Target = Accounts | RunningService<Accounts>;
  let running: RunningService<Accounts>;
  let plain: Accounts;
  const lines: string[] = [];

  beforeAll(async () => {
    running = await service(Accounts, { args: [OPTIONS], threads: 3, log: (line) => void lines.push(line) });
    plain = new Accounts(OPTIONS);
  });

  afterAll(() => stop(running));

  it("finds one entry of a repository under all spellings of its key", () =>
    expectSameOutcomes<Target>([plain, running], (target) => [
      ...NAMES.map((name) => () => target.register(` ${name}@Example.org`, name)),
      ...NAMES.map((name) => () => target.register(`${name.toUpperCase()}@example.org `, "another")),
      () => target.namesOf(["EVE@example.org", "guest", "ada@example.org"]),
      () => target.emails(),
      () => target.countUsers(),
    ]));

  it("evaluates functions, patterns, settings and constants, for a subclass of Map", () =>
    expectSameOutcomes<Target>([plain, running], (target) => [
      ...[...NAMES, ...NAMES].flatMap((name, index) => [
        () => target.hitShard(name + String(index)),
        () => target.hitHost(index % 3 === 0 ? name : `https://${name}/${String(index)}`),
        () => target.hitPair(index % 3 === 0 ? { from: name } : { from: "all", to: name }),
        () => target.hitSigned(name),
        () => target.hitClass(name + "!".repeat(index % 3)),
      ]),
      () => target.mostHit(),
    ]));

  it("rejects with the method's error if the key's expression throws", () =>
    expectSameOutcomes<Target>([plain, running], (target) => [
      () => target.hitEncoded("%"),
      () => target.hitEncoded("%41"),
      () => target.hitEncoded("A"),
    ]));

  it("keeps a tenant with its documents, also if names hold the separator", () =>
    expectSameOutcomes<Target>([plain, running], (target) =>
      NAMES.flatMap((name) => [
        () => target.save(name, "a/b", "first"),
        () => target.save(`${name}/a`, "b", "second"),
        () => target.save(name, "c", "third"),
        () => target.read(`${name}/a/b`),
      ]),
    ));

  it("spreads the keys that it draws in place of an argument", async () => {
    const codes = await Promise.all([...NAMES, ...NAMES].map((name, index) => running.link(name, NAMES[index])));
    expect(await Promise.all(codes.map((code) => running.follow(code)))).toEqual([...NAMES, ...NAMES]);
    expect(new Set(codes.slice(NAMES.length).map((code) => partitionOf(code, 3))).size).toBe(3);
  });

  it("logs once that a key is slow", async () => {
    const reportsAfter = async (calls: number): Promise<number> => {
      await Promise.all(Array.from({ length: calls }, (_, index) => running.hitSlowly(String(index))));
      return lines.filter((line) => line.includes("of hitSlowly takes")).length;
    };
    // The first calls are not timed, because their code is cold.
    expect([await reportsAfter(20), await reportsAfter(80), await reportsAfter(80)]).toEqual([0, 1, 1]);
  });

  it("finds the entries under keys that it has computed from drawn values", async () => {
    const tokens = await Promise.all(NAMES.flatMap((name) => [running.logIn(name), running.invite(name)]));
    const names = await Promise.all(tokens.map((token) => running.whoIs(token)));
    expect(names).toEqual(NAMES.flatMap((name) => [name, name]));
  });
});

describe("sweeps", () => {
  type Target = Sessions | RunningService<Sessions>;
  let targets: readonly [Sessions, RunningService<Sessions>];
  let events: readonly [string[], string[]];

  beforeAll(async () => {
    targets = [new Sessions(), await service(Sessions, { threads: 3, log: () => undefined })];
    targets[0].on("changed", (event: string) => events[0].push(event));
    targets[1].on("changed", (event: string) => events[1].push(event));
  });

  beforeEach(() => {
    events = [[], []];
  });

  afterAll(() => stop(targets[1]));

  it("keeps the order of the entries, events and results of loops over all threads", async () => {
    const sessions = [...NAMES.toReversed(), "ADA", "Ivy"].map((id, index) => ({ id, due: index % 3 }));
    await expectSameOutcomes<Target>(targets, (target) => [
      ...["b", "10", "a", "9", "c"].map((id) => () => target.note(id, id)),
      () => target.openAll(sessions),
      () => target.ids(),
      () => target.takeAll(["gus", "guest", "bob", "gus", "fay"]),
      () => target.expire(-1),
      () => target.expire(1),
      () => target.closeAll(),
      () => target.ids(),
    ]);
    expect(events[1]).toEqual(events[0]);
    expect(events[0]).toContain("expired hal");
  });

  it("lets no event of a key overtake a sweep", async () => {
    await expectSameOutcomes<Target>(targets, (target) =>
      Array.from({ length: 20 }, () => [...NAMES.map((id) => () => target.open(id, 0)), () => target.expire(1)]).flat(),
    );
    const kindsOf = (list: readonly string[]): unknown[] => list.map((event) => event.replace(/^opened .*/, "opened"));
    expect(kindsOf(events[1])).toEqual(kindsOf(events[0]));
  });
});
