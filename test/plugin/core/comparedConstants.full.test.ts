/** Whether the state presents a constant as a view depends on the class and on the activation, so no plan may rely on its identity. */
import { codesOfAccounts } from "./accounts.ts";
import { removeScratchFolder } from "../../support/fixtures.ts";
import { codesOf } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_KEY = '{ main: { by: "k", into: 3 } }';
const TOP = `type Tier = { n: number }; const GOLD: Tier = Object.freeze({ n: 1 });
  const gold = pure((): Tier => Reflect.get([GOLD], 0));`;

const storing = (stored: string, use: string): string => `private readonly all = new Map<string, Tier>();
  @On() go(m: { k: string }, from: Ref<Client>): void {
    const v = this.all.get(m.k);
    if (v === undefined) this.all.set(m.k, ${stored});
    else from.got({ text: String(${use}) });
  }`;

describe.each([
  ["GOLD", "v === GOLD", false],
  ["GOLD", "v === gold()", false],
  ["GOLD", "v.n === GOLD.n", true],
])("a role that stores %s and evaluates %s", (stored, use, isAccepted) => {
  const OTHER = "private readonly seen = new Set<string>(); @On() see(m: { k: string }): void { this.seen.add(m.k); }";

  it("is decoupled only if it compares no identity", () =>
    expect(codesOf(OTHER + storing(stored, use), '{ side: { moves: ["go"] } }', TOP)).toEqual(
      isAccepted ? [] : ["RVN212"],
    ));

  it("is partitioned only if it compares no identity", () =>
    expect(codesOf(storing(stored, use), BY_KEY, TOP)).toEqual(isAccepted ? [] : ["RVN315"]));
});

it("takes an object that a closure has captured for a constant", () => {
  const members = `private last: string[] = []; private readonly names: string[]; private readonly get: () => string[];
    constructor() { const names = ["a"]; this.names = names; this.get = () => names; }
    @On() go(_m: object, from: Ref<Client>): void {
      this.last = this.get();
      from.got({ text: String(this.names === this.get()) });
    }`;
  expect(codesOf(members, '{ out: { moves: ["go -> Client.got"] } }')).toEqual(["RVN212"]);
});

it.each<[idiom: string, accepted: string, twin: string, code: string]>([
  [
    "a comparison with a constant",
    "a.status = Status.PAID; return a.status.name === Status.OPEN.name;",
    "const was = a.status; a.status = Status.PAID; return was === Status.OPEN;",
    "RVN184",
  ],
])("accepts %s, and reports its twin", (_, accepted, twin, code) => {
  expect([codesOfAccounts(accepted), codesOfAccounts(twin)]).toEqual([[], [code]]);
});
