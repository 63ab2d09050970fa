/** The numbers in the arguments of decorators may come from constants. */
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { codesOf, expectVerified, serverFixture } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const PLAN = '{ sender: { moves: ["beat -> Client.got"] } }';

function beating(period: string): string {
  return `private beats = 0;
    @Every(${period}) beat(): void { this.beats++; for (const client of this.clients) client.got({ text: "beat" }); }`;
}

it("evaluates constants, enums, imports and arithmetic", () => {
  const periods = {
    TICK: 100,
    "2 * (TICK + 1) - TICK / 4": 177,
    SLOW: 500,
    "TIMES.election.min": 300,
    "Pace.Next": 8,
    "Defaults.PERIOD": 16,
    IMPORTED: 40,
    "shared.IMPORTED": 40,
    DECLARED: 7,
  };
  const top = `import { IMPORTED } from "./shared.ts"; import * as shared from "./shared.ts";
    const TICK = 100; const SLOW: number = 5 * TICK; const TIMES = { election: { min: 3 * TICK } } as const;
    enum Pace { First = 7, Next } class Defaults { static readonly PERIOD = 2 ** 4; }
    const DECLARED: 7 = (() => 7 as const)();`;
  const members = Object.keys(periods).map((period, i) => `@Every(${period}) tick${String(i)}(): void {}`);
  const { files } = serverFixture(`${members.join("\n")} ${beating("1")}`, PLAN, top);
  const { errors, protocol } = checkFixture({ files: { ...files, "shared.ts": "export const IMPORTED = 40;" } });
  expect(errors).toEqual([]);
  const triggers = protocol.roles.flatMap(({ handlers }) => handlers).map(({ trigger }) => trigger);
  expect(triggers.flatMap((trigger) => (trigger.kind === "every" ? [trigger.milliseconds] : []))).toEqual([
    ...Object.values(periods),
    1,
  ]);
});

it.each([
  ["PERIOD", "let PERIOD = 100;"],
  ["PERIOD", 'const PERIOD = Number("100");'],
  ["PERIOD", "const PERIOD: number = OTHER; const OTHER: number = PERIOD;"],
  ["TIMES.tick", "const TIMES = { tick: 100 };"],
  ["TIMES.tick", "const BASE = { tick: 10 * 10 } as const; const TIMES: typeof BASE = { tick: Math.random() };"],
  ["times().tick", "const times = () => ({ tick: 100 }) as const;"],
  ["TICK - 100", "const TICK = 100;"],
])("refuses the period %s after %s", (period, top) => {
  expect(codesOf(beating(period), PLAN, top)).toContain("RVN120");
});

it("emits components that have the constants of their periods and deadlines", () =>
  expectVerified(
    `${beating("TICK")}
    private readonly counts = new Map<string, number>();
    @Ask({ deadline: 20 * PATIENCE }) count(m: { key: string }): number {
      this.counts.set(m.key, (this.counts.get(m.key) ?? 0) + 1);
      return this.counts.get(m.key) ?? 0;
    }`,
    '{ sender: { moves: ["beat -> Client.got"] }, counter: { moves: ["count", "counts"], by: "key", into: 2 } }',
    "const TICK = 100; export const PATIENCE = 2 * TICK;",
  ));

it("gives the schema the deadline of an external role", () => {
  const top = `const SECOND = 1000;
    @Role({ external: true, asks: ["charge"], deadline: 3 * SECOND })
    export abstract class Bank { abstract charge(m: { cents: number }): Promise<boolean>; }`;
  const { errors, schema } = checkFixture(serverFixture(beating("1"), PLAN, top));
  expect(errors).toEqual([]);
  expect(schema?.roles["Bank"]?.handlers["charge"]?.deadline).toBe(3000);
});
