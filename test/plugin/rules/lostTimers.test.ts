import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

it.each([
  ["constructor() { this.start(); }", []],
  ["constructor() { this.start(); } @Ask() begin(): void { this.start(); }", []],
  ["constructor() { setTimeout(() => 0, 1); this.start(); } @Ask() begin(): void { this.start(); }", []],
  ["@Ask() begin(): void { this.start(); } @Ask() again(): void { this.start(); }", ["RVN165"]],
])("says that a restart loses the timer of `%s` only if no constructor starts it again", (starter, codes) => {
  const protocol = `import { Ask, Durable, Role } from "riven";
    @Role({ external: true }) export abstract class Web {}
    @Role() export class Cache { @Durable() private readonly all = new Set<string>(); private timer?: NodeJS.Timeout;
      ${starter} private start(): void { this.timer = setInterval(() => this.all.clear(), 500); }
      @Ask() put(m: { id: string }): void { this.all.add(m.id); clearInterval(this.timer); } }`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": protocol }), { emit: false });
  expect(diagnostics.map(({ code }) => code)).toEqual(codes);
});

const EACH = "for (const [user, code] of this.codes)";
const USED = `${EACH} if (code.isUsed) this.drop(user);`;
const ENDED = `${EACH} if (code.until < Date.now()) this.drop(user);`;

function codesOf(expiry: string, other: string): readonly string[] {
  const protocol = `import { After, Ask, Durable, Every, OnRecover, Role, timers } from "riven";
    @Role({ external: true }) export abstract class Web {}
    @Role() export class Codes {
      @Durable() private codes = new Map<string, { until: number; isUsed: boolean; uses: number }>();
      @Durable() private readonly users = new Set<string>();
      private sweptAt = 0;
      private drop(user: string): void { this.codes.delete(user); }
      private arm(user: string): void { setTimeout(() => { ${expiry} }, 1000); }
      @Ask() issue({ user }: { user: string }): number {
        this.codes.set(user, { until: Date.now() + 1000, isUsed: false, uses: 0 }); this.users.add(user);
        this.arm(user); return this.sweptAt; }
      ${other} }`;
  return compileProject(openInMemory({ "protocol.ts": protocol }), { emit: false }).diagnostics.map(({ code }) => code);
}

it.each([
  `@Every(500) tidy(): void { ${USED} }`,
  `@Every(500) tidy(): void { this.sweptAt = Date.now(); ${USED} }`,
  "@Every(86_400_000) tidy(): void { this.codes.clear(); }",
  `constructor() { setInterval(() => { ${USED} }, 500); }`,
  `constructor() { this.tidy(); } private tidy(): void { setTimeout(() => { ${USED} this.tidy(); }, 500); }`,
  `@OnRecover() resume(): void { ${ENDED} }`,
  `private readonly timers = timers<"tidy">(); @OnRecover() resume(): void { this.timers.tidy.set(500); }
   @After("tidy") tidy(): void { ${USED} this.timers.tidy.set(500); }`,
])("does not take `%s` for the expiry that a restart loses", (other) => {
  expect(codesOf("this.drop(user);", other)).toEqual(["RVN165"]);
});

it.each([
  `@Every(500) tidy(): void { ${ENDED} }`,
  `@Every(500) tidy(): void { const now = Date.now(); this.codes = new Map([...this.codes].filter(([, { until }]) => until > now)); }`,
  `@Every(500) tidy(): void { const now = new Date().getTime(); const ended: string[] = [];
     ${EACH} { if (code.until > now) continue; ended.push(user); } for (const user of ended) this.drop(user); }`,
  `constructor() { setInterval(() => { ${ENDED} }, 500); }`,
  `@Every(500) tidy(): void { ${EACH} this.arm(user); }`,
  "@OnRecover() resume(): void { this.sweptAt = Date.now(); this.codes.clear(); }",
  `@OnRecover() resume(): void { ${EACH} if (code.until < Date.now()) this.drop(user); else this.arm(user); }`,
  `@OnRecover() resume(): void { ${EACH} setTimeout(() => this.codes.delete(user), code.until - Date.now()); }`,
])("lets `%s` replace the expiry that a restart loses", (other) => {
  expect(codesOf("this.drop(user);", other)).toEqual([]);
});

it.each([
  [
    "const code = this.codes.get(user); if (code) code.isUsed = true;",
    `@Every(500) tidy(): void { ${EACH} code.uses = 0; }`,
  ],
  ["this.drop(user); this.users.delete(user);", "@OnRecover() resume(): void { this.users.clear(); }"],
])("refuses the timer `%s` beside `%s`", (expiry, other) => {
  expect(codesOf(expiry, other)).toEqual(["RVN165"]);
});
