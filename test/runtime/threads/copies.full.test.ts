import { AssertionError } from "node:assert";
import { NotSent, service, stop, type RunningService } from "riven/runtime";
import { ZodError } from "zod";
import { Banned, Denied, Errors, Expired, League, NOT_FOUND, Signup, TIERS, type Team } from "./copies/league.ts";

let league: RunningService<League>;

beforeAll(
  async () =>
    void (league = await service(League, {
      args: [Object.create(null) as Record<string, number>],
      threads: 2,
      log: () => undefined,
    })),
);
afterAll(() => stop(league));

const thrownBy = (kind: string): Promise<unknown> => league.fail(kind).catch((error: unknown) => error);

it("keeps one object in two arguments, also after the codec has generated code for the method", async () => {
  const enter = (): Promise<void> => league.enter("reds", { name: "a", score: 0 }, [{ name: "b", score: 0 }]);
  await Promise.all(Array.from({ length: 1000 }, enter));
  const ada = { name: "ada", score: 0 };
  await league.enter("reds", ada, [ada]);
  expect(await league.goal("reds")).toBe(1);
});

it("keeps aliases, classes and constants in events, and in the calls and replies of a handle", async () => {
  const [heard, save] = [jest.fn(), jest.fn((_: Team, __: object) => Promise.resolve())];
  const captain = { name: "ada", score: 0 };
  league.once("entered", (...values) => void heard(values[0] === values[1][0], values[2] === NOT_FOUND));
  await league.announce("reds");
  await league.restore("reds", { load: () => Promise.resolve({ captain, players: [captain] }), save });
  const [team, verdict] = save.mock.calls[0] ?? [];
  expect(heard).toHaveBeenCalledWith(true, true);
  expect([team?.players[0] === team?.captain, verdict instanceof Denied]).toEqual([true, true]);
});

it("gives the application its own constant, and does not freeze that", async () => {
  expect(await league.find("blues")).toBe(NOT_FOUND);
  const promoted = await league.promote("reds");
  expect(promoted.tier).toBe(TIERS.gold);
  expect([Object.isFrozen(promoted), Object.isFrozen(TIERS.gold)]).toEqual([true, false]);
  expect(await league.namesOf("blues")).toEqual([]);
});

it("notices a write to a vector or a URL of the state", async () => {
  const { vector, home } = await league.promote("reds");
  expect(() => (home.pathname = "/new")).toThrow(/would be lost/);
  expect(() => home.searchParams.set("a", "2")).toThrow(/would be lost/);
  vector[3] = 0.25;
  await expect(league.goal("reds")).rejects.toThrow(/changed an array of numbers that it got from promote/);
});

it("keeps an exported class with mutable fields, also on the way there and back", async () => {
  expect(await league.login("blues")).toStrictEqual(new Denied("unknown"));
  expect((await league.confirm(new Signup())).signup).toBeInstanceOf(Signup);
});

it("keeps the getters and the methods of an entry, whose copy refuses a change", async () => {
  const tally = await league.win("reds");
  expect(tally.points).toBe(3);
  expect(() => tally.win()).toThrow(TypeError);
});

it("keeps the groups of a match, and a missing prototype", async () => {
  expect((await league.season("cup 2026"))?.groups?.["year"]).toBe("2026");
  expect(Reflect.getPrototypeOf(await league.roles("ada"))).toBeNull();
  expect(await league.hasRank("constructor")).toBe(false);
});

it("names the path of an argument that has no copy", async () => {
  await expect(league.echo({ list: [1, () => 2] })).rejects.toThrow(
    /echo was not sent: value\.list\[1\] is a function/,
  );
});

it("keeps the class of an error, however it is declared", async () => {
  expect(await thrownBy("expression")).toBeInstanceOf(Expired);
  expect(await thrownBy("member")).toBeInstanceOf(Errors.Full);
  expect(await thrownBy("assert")).toBeInstanceOf(AssertionError);
  const [banned, exception] = [await thrownBy("private"), await thrownBy("dom")];
  expect(banned instanceof Banned && banned.days).toBe(3);
  expect(exception instanceof DOMException && [exception.name, exception.code]).toEqual(["InvalidCharacterError", 5]);
});

it("keeps the application's class for an error of a handle that the method throws on", async () => {
  class Offline extends TypeError {}
  const archive = { load: () => Promise.reject(new Offline("no route")), save: () => Promise.resolve() };
  await expect(league.restore("reds", archive)).rejects.toBeInstanceOf(Offline);
});

it("restores the methods that the constructor of a package's error defines", async () => {
  const error = await thrownBy("zod");
  // oxlint-disable-next-line typescript/no-deprecated -- applications still call it
  expect(error instanceof ZodError && Object.keys(error.flatten().fieldErrors)).toEqual(["name"]);
});

it("rejects with a thrown value that is no error", async () => {
  expect(await thrownBy("text")).toBe("text");
  expect(await thrownBy("constant")).toBe(NOT_FOUND);
});

it("gives the method a mistyped argument or key, as the class would get it", async () => {
  const plain = new League();
  const keys = ["r2", 7, "7", undefined, "undefined", null, -0, 0, NaN, 7n, true] as never[];
  const script = (target: League | RunningService<League>): unknown[] =>
    [...keys, ...keys].flatMap((key) => [target.drive(key, "north"), target.drive(key, "up" as never)]);
  expect(await Promise.all(script(league))).toEqual(script(plain));
  await expect(league.drive({} as never, "north")).rejects.toThrow(NotSent);
});

it("carries values of Temporal in arguments, in gathered entries and in results", async () => {
  const days = [1, 2, 3, 4].map((day) => new Temporal.PlainDate(2026, 5, day));
  await Promise.all(days.map((day) => league.book(String(day), day)));
  expect((await league.allDays()).map(({ day }) => day)).toEqual([4, 3, 2, 1]);
});
