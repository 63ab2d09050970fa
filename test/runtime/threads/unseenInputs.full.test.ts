/** Gives services what their threads cannot see: a replaced built-in, or a class of the application. */
import { service } from "riven/runtime";
import { temporaryDirectory } from "../../../runtime/parts/durable/storage/temporaryDirectory.ts";
import { Bet, Dice } from "./dice/dice.ts";
import { Rates } from "./loading/rates.ts";
import { Words } from "./words/words.ts";

const options = { threads: 1, log: (): void => undefined };
const fakeRandom = (): void => void jest.spyOn(Math, "random").mockReturnValue(0.5);

const data = temporaryDirectory("riven-words-");

afterAll(() => data.release());
afterEach(() => jest.restoreAllMocks());

it("stops a plain service that draws when the application replaces Math.random, and no other", async () => {
  await using rates = await service(Rates, options);
  const dice = await service(Dice, options);
  expect(await dice.roll()).toBeLessThan(1);
  fakeRandom();
  await expect(dice.roll()).rejects.toThrow("has replaced Math.random");
  expect(await rates.isLate(0)).toBe(true);
}, 120_000);

it.each([
  ["has replaced Math.random", fakeRandom],
  ["has a fake clock", () => void jest.spyOn(Date, "now").mockReturnValue(0)],
])(
  "stops a hosted service when the application %s",
  async (message, replace) => {
    const ports = { index: () => ({ load: () => Promise.resolve({}) }) };
    const words = await service(Words, { ...options, ports, data: data.path });
    expect(await words.sample("a")).toHaveLength(2);
    replace();
    await expect(words.sample("a")).rejects.toThrow(message);
  },
  120_000,
);

it("keeps the class of an argument that the service asks for, or rejects the call", async () => {
  class SideBet extends Bet {}
  await using dice = await service(Dice, options);
  expect(await dice.kindOf(new Bet())).toBe("Bet");
  await expect(dice.kindOf(new SideBet())).rejects.toThrow("bet would lose its class SideBet");
});
