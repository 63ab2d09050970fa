/** The declared result of a `pure` function that runs a package's code counts only if TypeScript has checked it. */
import { checkFixture } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

const PACKAGE = `declare module "seals" {
  export function unseal(text: string): string;
  export function verify(text: string): string | { [claim: string]: any };
  export function decode<T>(text: string): T;
  export function headers(text: string): Record<string, string>;
  export interface Shape<T> { parse(value: unknown): T; transform<U>(convert: (value: T) => U): Shape<U> }
  export function shape<T>(example: T): Shape<T>;
}`;
const TOP = `import { decode, headers, shape, unseal, verify } from "seals";
  const Claims = shape({ user: "" });
  const Parsed = shape("").transform((text) => JSON.parse(text) as { user: string });
  function isClaims(value: unknown): value is { user: string } { return typeof value === "object" && value !== null; }
  function read(text: string): { user: string } { return JSON.parse(unseal(text)); }`;

function codesWith(top: string, members: string, components: string): readonly string[] {
  const { files } = serverFixture(members, components, `${TOP} ${top}`);
  const plan = files["riven.plan.ts"]?.replace("{ Server", "{ Server, open") ?? "";
  return checkFixture({ files: { ...files, "riven.plan.ts": plan, "seals.d.ts": PACKAGE } }).errors.map(
    ({ code }) => code,
  );
}

describe("as a routing key", () => {
  const members = `private readonly hits = new Map<string, number>();
    @Ask() hit(m: { token: string }): void { const user = open(m.token); this.hits.set(user, (this.hits.get(user) ?? 0) + 1); }`;
  const codesOf = (body: string): readonly string[] =>
    codesWith(
      `export const open = pure((token: string): string => ${body});`,
      members,
      "{ main: { by: (m) => open(m.token), into: 2 } }",
    );

  it.each([
    "JSON.parse(unseal(token)).user",
    "(verify(token) as { user: string }).user",
    "decode<{ user: string }>(token).user",
    "read(token).user",
    "Parsed.parse(token).user",
    '{ const users: string[] = [unseal(token)].map((text) => JSON.parse(text)); return users.at(0) ?? ""; }',
    '{ const claims: unknown = decode(token); return isClaims(claims) ? claims.user : ""; }',
    "{ const claims = Claims.parse({}); claims.user = JSON.parse(unseal(token)); return claims.user; }",
    'unseal(token).split(":")[1]!',
    "{ const claims: { user: string } = JSON.parse(unseal(token)); return claims.user; }",
    "{ const users: string[] = []; users.push(JSON.parse(unseal(token))); return users.pop() ?? ''; }",
  ])("refuses %s, which a client can make an object or undefined", (body) => {
    expect(codesOf(body)).toEqual(["RVN410"]);
  });

  it.each([
    "unseal(token).trim()",
    '{ const claims = Claims.parse(JSON.parse(unseal(token.split(".")[1]!))); return claims.user; }',
    '{ const claims = JSON.parse(unseal(token)) as { user?: unknown }; return typeof claims.user === "string" ? claims.user : ""; }',
    "String(JSON.parse(unseal(token)).user)",
    "`${(verify(token) as { user: string }).user}`",
    "Claims.parse(JSON.parse(unseal(token))).user",
    "{ const { user } = Claims.parse(JSON.parse(unseal(token))); return user; }",
    '{ const user: unknown = JSON.parse(unseal(token)).user; return typeof user === "string" ? user : ""; }',
    'headers(token)["user"] ?? ""',
  ])("accepts %s", (body) => {
    expect(codesOf(body)).toEqual([]);
  });
});

describe("in a wrapper that catches everything", () => {
  const wrapper = (
    result: string,
  ): string => `export const open = pure((ticket: string): { user: { name: string } } | undefined => {
      try { return ${result}; } catch { return undefined; }
    });
    @Role() export class Archive { private last = ""; @On() keep(m: { name: string }): void { this.last = m.name; } }`;
  const members = `private readonly archive = peer(() => Archive); private credit = 0;
    @Ask() redeem(m: { ticket: string }): number {
      this.archive.keep({ name: open(m.ticket)?.user.name ?? "" });
      return (this.credit += 100);
    }`;
  const plan = '{ archiver: { moves: ["redeem -> Archive.keep"], into: 2 } }';

  it("keeps a read of parsed JSON with the reply, because it may throw", () => {
    expect(codesWith(wrapper("JSON.parse(unseal(ticket))"), members, plan)).toEqual(["RVN206"]);
  });

  it("moves a read of a validated result", () => {
    expect(
      codesWith(wrapper("{ user: { name: Claims.parse(JSON.parse(unseal(ticket))).user } }"), members, plan),
    ).toEqual([]);
  });
});

it("still partitions a handler that uses claims, by another key", () => {
  const top = "export const open = pure((token: string) => verify(token) as { sub: string; admin: boolean });";
  const members = `private readonly owners = new Map<string, string>();
    @Ask() claim(m: { token: string; room: string }): boolean {
      const claims = open(m.token);
      if (!claims.admin && this.owners.get(m.room) !== claims.sub) return false;
      this.owners.set(m.room, claims.sub);
      return true;
    }`;
  expect(codesWith(top, members, '{ main: { by: "room", into: 2 } }')).toEqual([]);
});
