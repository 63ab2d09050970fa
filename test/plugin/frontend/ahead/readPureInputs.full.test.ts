/** A pure function of a rewritten role is the same function in every process. */
import { checkFixture, describeDiagnostic, type CheckedFixture } from "../../../support/fixtures.ts";
import { expectVerified, serverFixture } from "../../../support/serverFixture.ts";

const PACKAGES = `declare module "ids" { export function nanoid(): string; export const untyped: any; }
  declare module "shapes" {
    export interface Shape { test(value: string): boolean; atLeast(length: number): Shape }
    export function text(): Shape;
  }
  declare module "codes" { export class Coder { constructor(salt: string); encode(text: string): string } }`;
const IMPORTS = `import { nanoid, untyped } from "ids"; import { text } from "shapes"; import { Coder } from "codes";`;
const HANDLER = `private readonly tickets = new Map<string, string>();
  @Ask() issue(m: { user: string }): void { this.tickets.set(m.user, sign(m.user)); }`;
const SIGN = "const sign = pure((user: string): string => signer.encode(user));";
const ENCODE = "encode(user: string): string { return new Coder(this.secret).encode(user); }";

function compile(top: string, members = HANDLER): CheckedFixture {
  const { files } = serverFixture(members, `{ main: { by: "user", into: 2 } }`, `${IMPORTS} ${top}`);
  return checkFixture({ files: { ...files, "packages.d.ts": PACKAGES } });
}

function refusals({ protocol, errors }: CheckedFixture): readonly string[] {
  return errors.map((error) => describeDiagnostic(protocol, error));
}

function comparedConstants({ files }: CheckedFixture): readonly string[] {
  const text = files.find(({ path }) => path === "rewritten/constants.ts")?.text ?? "";
  const whole = text.split("\n").filter((line) => !line.includes("except"));
  return [...new Set(whole.flatMap((line) => /name: "(\w+)"/.exec(line)?.[1] ?? []))];
}

it.each([
  ["an argument of a package's class", "const signer = new Coder(nanoid());", "nanoid()"],
  ["a result without a type", "const signer = new Coder(untyped());", "untyped()"],
  ["a field", `class Signer { private secret = nanoid(); ${ENCODE} } const signer = new Signer();`, "nanoid()"],
  [
    "a method that the constructor calls",
    `class Signer { private secret: string; constructor() { this.secret = this.create(); } create() { return nanoid(); } ${ENCODE} }
     const signer = new Signer();`,
    "nanoid()",
  ],
  [
    "a base class",
    `class Keyed { protected secret = nanoid(); } class Signer extends Keyed { ${ENCODE} } const signer = new Signer();`,
    "nanoid()",
  ],
  ["a static field", `class signer { static readonly secret = nanoid(); static ${ENCODE} }`, "nanoid()"],
  [
    "a method that assigns later",
    `class Signer { private secret = ""; rotate() { this.secret = nanoid(); } ${ENCODE} } const signer = new Signer();`,
    'private secret = "";',
  ],
  [
    "a closure",
    "const create = (secret: string) => ({ encode: (user: string) => new Coder(secret).encode(user) }); const signer = create(nanoid());",
    "nanoid()",
  ],
])("refuses a secret that comes from %s", (_, top, place) => {
  expect(refusals(compile(`${top} ${SIGN}`))).toContain(`RVN263 at "${place}"`);
});

it("refuses a function that only a timer calls", () => {
  const members = `private readonly tickets = new Map<string, string>();
    @Ask() issue(m: { user: string }): void { this.tickets.set(m.user, ""); }
    @Every(1000) renew(): void { for (const user of this.tickets.keys()) this.tickets.set(user, sign(user)); }`;
  expect(refusals(compile(`const signer = new Coder(nanoid()); ${SIGN}`, members))).toContain('RVN263 at "nanoid()"');
});

it.each([
  ["a text", "const SECRET = nanoid(); const signer = new Coder(SECRET);"],
  ["a record", "const SECRET = { salt: nanoid() }; const signer = new Coder(SECRET.salt);"],
  ["a part of a record", "const { SECRET } = { SECRET: nanoid() }; const signer = new Coder(SECRET);"],
])("lets the processes compare %s of unknown origin", (_, top) => {
  const checked = compile(`${top} ${SIGN}`);
  expect(refusals(checked)).toEqual([]);
  expect(comparedConstants(checked)).toContain("SECRET");
});

it("accepts an object of a package that is built from literals, and does not compare what known code creates", () => {
  const checked = compile(`const shape = text().atLeast(3); const scratch = new Uint8Array(4);
    const pack = (into: Uint8Array, user: string): string => (shape.test(user) ? into.join(user) : "");
    const sign = pure((user: string): string => pack(scratch, user));`);
  expect(refusals(checked)).toEqual([]);
  expect(comparedConstants(checked)).not.toContain("scratch");
});

it("starts and verifies with compared bytes", () =>
  expectVerified(
    HANDLER,
    `{ main: { by: "user", into: 2 } }`,
    `import { createHmac } from "node:crypto";
     export const SALT = Uint8Array.of(new Date(0).getTime());
     const KEYS = { current: SALT.slice(), salt: SALT };
     const sign = pure((user: string): string => createHmac("sha256", KEYS.current).update(SALT).update(user).digest("hex"));`,
  ));

describe("a call of `pure` that initialises no top-level constant", () => {
  const encode = "pure((user: string): string => new Coder(secret).encode(user))";

  it("has its constants compared", () => {
    const checked = compile(`const secret = nanoid(); const tokens = { sign: ${encode} }; const { sign } = tokens;`);
    expect([refusals(checked), comparedConstants(checked).includes("secret")]).toEqual([[], true]);
  });

  it("is refused in a factory", () => {
    const checked = compile(`function create(secret: string) { return ${encode}; } const sign = create(nanoid());`);
    expect(checked.errors.map(({ code }) => code)).toContain("RVN263");
  });
});
