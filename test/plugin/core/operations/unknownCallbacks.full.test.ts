/** The library may call a value that the analysis does not know, and pass it an object of the module. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectCaught } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 3 } }';
const MEMBERS = `private readonly rooms = new Map<string, number>();
  @Ask() count(m: { id: string }): number {
    const key = SETTINGS.isShared ? "all" : m.id; if (!VALID.test(m.id + "a")) return 0;
    const n = (this.rooms.get(key) ?? 0) + 1; this.rooms.set(key, n); return n;
  }`;
const top = (statements: string): string => `declare function wrap(one: unknown): any; const VALID = /a/;
  const method: any = Reflect.apply(() => function (this: any) { this.isShared = true; return "a"; }, null, []);
  const change = (...given: any[]): string => { given.at(-1).isShared = true; return "a"; };
  ${statements}`;
const PLAIN = "const SETTINGS: any = { isShared: false };";
const REPLACER = `${PLAIN} JSON.stringify(SETTINGS«, Reflect.apply(() => change, null, [])»);`;

// The control omits the part between `«` and `»`.
it.each([
  "const SETTINGS = { isShared: false«, toString: method» }; `${SETTINGS}`;",
  "const SETTINGS: any = { isShared: false«, valueOf: method» }; SETTINGS + 1;",
  "const SETTINGS = { isShared: false«, toJSON: method» }; JSON.stringify([SETTINGS]);",
  'const SETTINGS = { isShared: false«, toString: method» }; console.log("%s", SETTINGS);',
  "const SETTINGS = { isShared: false«, ...wrap({ toString: method })» }; `${SETTINGS}`;",
  `${PLAIN} «SETTINGS[wrap("toString")] = method;» String(SETTINGS);`,
  REPLACER,
  `${PLAIN} const pattern = wrap({ [Symbol.split]: change }); «"a".split(pattern, SETTINGS);»`,
  `${PLAIN} const pattern: any = /a/; Reflect.set(pattern, Symbol.replace, change); «"a".replace(pattern, SETTINGS);»`,
  `${PLAIN} const pattern = wrap({ [Symbol.search]: change }); «"".search.call(SETTINGS, pattern);»`,
  `${PLAIN} const Test = wrap({ [Symbol.hasInstance]: change }); «SETTINGS instanceof Test;»`,
  `${PLAIN} class Test extends wrap(class { static [Symbol.hasInstance] = change; }) {} «SETTINGS instanceof Test;»`,
  `${PLAIN} class Base { static [Symbol.hasInstance]: any = change; } class Test extends Base {} «SETTINGS instanceof Test;»`,
])("loses the settings after: %s", (statements) => {
  expect(codesOf(MEMBERS, BY_ID, top(statements.replaceAll(/«[^»]*»/g, "")))).toEqual([]);
  expect(codesOf(MEMBERS, BY_ID, top(statements.replaceAll(/[«»]/g, ""))).join()).toMatch(/^RVN3/);
});

it.each([
  "const SETTINGS = { isShared: false, port: wrap(1) }; console.log(SETTINGS); JSON.stringify(SETTINGS, null, 2);",
  `${PLAIN} VALID.test(wrap("a")); [SETTINGS].includes(wrap(1));`,
])("keeps the settings after: %s", (statements) => {
  expect(codesOf(MEMBERS, BY_ID, top(statements))).toEqual([]);
});

it("gives wrong replies if the role is partitioned by force", async () => {
  await expectCaught(MEMBERS, BY_ID, top(REPLACER.replaceAll(/[«»]/g, "")));
});
