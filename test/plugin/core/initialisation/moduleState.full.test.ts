/** A role may read the constants of its module only if no code changes them. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import {
  COUNT,
  expectTwins,
  expectServiceVerified,
  filesOf,
  type Service,
  type Twins,
} from "../../../support/keyedService.ts";
import { isStopped } from "../../../support/startedProtocol.ts";

afterAll(removeScratchFolder);

const money = (members = ""): Service => ({
  top: `export class Money {
    static readonly ZERO = new Money(0);
    private constructor(public cents: number) {}
    plus(cents: number): Money { return new Money(this.cents + cents); }
    ${members}
  }
  export class Account { balance = Money.ZERO; }`,
  fields: "@Durable({ classes: () => [Account, Money] }) private readonly accounts = new Map<string, Account>();",
  body: `if (!this.accounts.has(m.k)) this.accounts.set(m.k, new Account());
    const account = this.accounts.get(m.k)!;
    // riven-disable-next-line RVN167 -- an empty account does no harm
    await new Promise((resolve) => setTimeout(() => resolve(0), 1));
    if (m.n > 1) account.balance = account.balance.plus(m.n);
    await new Promise((resolve) => setTimeout(() => resolve(0), 1));
    return account.balance.cents;`,
});

/** The class is exported, so the application may create it and call the arrow function. */
const withArrow = (arrow: string, table = 'enum Kind { A = "a", B = "b" }'): Service => ({
  top: `${table} export class Names { readonly of = ${arrow}; }`,
  body: `${COUNT} return this.counts.get(Kind.A === "a" ? m.k : "other");`,
});
const TABLE = 'const Kind: Record<string, any> = { A: "a" };';
const READER = '(k: string) => (k === "" ? Kind.A : () => Kind[k])';

const constant = (method: string): Service => ({
  top: `export class Amount {
    private text: string;
    constructor(value: any) { this.text = trimmed(value); }
    read(): string { ${method} }
  }
  import { pure } from "riven";
  const trimmed = pure((value: string): string => escape(value));
  const ZERO = new Amount("0");`,
  body: `${COUNT} return ZERO.read();`,
});

const defaulted = (options: string): Service => ({
  top: `const DEFAULTS = { limit: 1 };
  export class Limiter { options = { limit: 0 }; reset(): void { this.options = ${options}; } }
  let shared: Limiter | undefined;
  export function limiter(): Limiter { return (shared ??= new Limiter()); }`,
  body: `${COUNT} return DEFAULTS.limit;`,
});

it.each<Twins>([
  [
    "a setting that `Reflect.apply` does not receive",
    { top: "const F = { all: false };", body: "this.counts.set(F.all ? 'all' : m.k, 1); return this.counts.get(m.k);" },
    {
      top: "const F = { all: false }; Reflect.apply(Object.assign, null, [F, { all: true }]);",
      body: "this.counts.set(F.all ? 'all' : m.k, 1); return this.counts.get(m.k);",
    },
    "RVN315",
  ],
  [
    "an arrow member that reads an enumeration",
    withArrow(READER.replace("Kind[k]", "Kind.B")),
    withArrow("() => Object.assign(Kind, { A: 1 })"),
    "RVN315",
  ],
  ...(
    [
      ["assigns to", '() => { Kind.A = "b"; }'],
      ["creates a function that assigns to", '() => () => { Kind.A = "b"; }'],
      ["chooses", '(k: string) => { (k === "" ? Kind : {}).A = "b"; }'],
    ] as const
  ).map(([verb, twin]): Twins => [
    `an arrow member that reads a table, unless it ${verb} the table`,
    withArrow(READER, TABLE),
    withArrow(twin, TABLE),
    "RVN",
  ]),
  [
    "a table of primitives that an arrow member reads",
    withArrow(READER, TABLE),
    withArrow('() => { Kind.self.A = "b"; }', `${TABLE} Kind.self = Kind;`),
    "RVN",
  ],
  [
    "a constant whose method returns the result of a pure function",
    constant("return this.text;"),
    constant('return (this.text += "!");'),
    "RVN",
  ],
])("accepts %s, and reports its twin", expectTwins);

it.each([
  ["shared-constant", money()],
  ["table-of-an-arrow-member", withArrow(READER, TABLE)],
  ["clock-in-a-constant", { top: "const DEFAULTS = { now: Date.now };", body: `${COUNT} return DEFAULTS.now();` }],
])("verifies the rewrite of %s", expectServiceVerified);

it.each([
  ["const limiter = protocol.limiter(); limiter.reset(); limiter.options.limit = 2;", defaulted("DEFAULTS")],
  ["protocol.Money.ZERO.raise();", money("raise(): void { this.cents += 1; }")],
  [
    "new protocol.Names().of((table) => delete table.A);",
    withArrow("(change: (table: object) => void) => change(Kind)", TABLE),
  ],
  ["new protocol.Names().of();", withArrow('() => (function () { void arguments; Kind.A = "b"; })()', TABLE)],
])("leaves it to the runtime to stop `%s`", (application, service) => {
  const fixture = { name: "service", files: filesOf(service) };
  expect([isStopped(fixture), isStopped(fixture, application)]).toEqual([false, true]);
});
