import { refusingAliases } from "../../../runtime/threads/sendArguments.ts";

const UNKNOWN = { kind: "unknown" } as const;
const parameters = [
  { name: "team", schema: UNKNOWN },
  { name: "other", schema: UNKNOWN },
];
const enter = refusingAliases("enter", parameters, () => Promise.resolve("sent"));
const [ada, today] = [{ name: "ada" }, new Date(0)];

it.each([
  [[{ captain: ada, players: [ada] }], "team.captain and team.players[0] are one object"],
  [[ada, new Map([["a", ada]])], 'team and other.get("a") are one object'],
])("rejects a call of a hosted service with one object twice: %#", async (values, message) => {
  await expect(enter(...values)).rejects.toThrow(message);
});

it("sends equal objects, one date twice, and a surplus argument", async () => {
  expect(await enter({ captain: ada, since: today }, { captain: { ...ada }, since: today }, ada)).toBe("sent");
});
