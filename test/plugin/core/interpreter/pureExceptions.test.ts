/** Which calls of `pure` functions, and which spreads, are throw sites. `escape` stands for code that is not analysed. */
import type { HandlerBody } from "../../../../plugin/model/effect.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { readFixture, sourcesOf } from "../../../support/fixtures.ts";
import { openInMemory } from "../../../support/openInMemory.ts";

const SAFE = "try { return escape(text); } catch { return undefined; }";

/** The bodies of `pure((text: string) => { … })`. */
const THROWING = {
  "code that is not analysed": "return escape(text);",
  "a built-in that throws": "return decodeURIComponent(text);",
  "a missing element": 'return text.split("/")[1]!.trim();',
  "another pure function that throws": "return inner(text);",
  "a spread": "return String(Math.max(...[...text].map(Number)));",
  "a `catch` that rethrows": "try { return escape(text); } catch (error) { throw error; }",
  "a `catch` that reads the error": "try { return escape(text); } catch (error: any) { return error.cause.code; }",
  "a `catch` that prints the error": "try { return escape(text); } catch (error) { return `${error}`; }",
  "a `catch` that tries again": "try { return escape(text); } catch { return unescape(text); }",
  "a `finally` without a `catch`": "try { return escape(text); } finally { text = ''; }",
  "a statement before the `try`": `text = unescape(text); ${SAFE}`,
  "a statement after the `try`":
    "const box = { text }; try { Reflect.deleteProperty(box, 'text'); } catch {} return box.text.trim();",
};
const TOTAL = {
  "analysed code": "return text.trim();",
  "a `try` around code that is not analysed": SAFE,
  "a `try` around analysed code": "try { return decodeURIComponent(text); } catch { return text; }",
  "a `try` around another pure function": "try { return inner(text); } catch { return ''; }",
  "another pure function that catches": "return safe(text);",
};

/** The bodies of handlers. */
const THROWING_CALLS = {
  "an injective function": "this.last = named(m.text);",
  "a package's function itself": "this.last = bare(m.text);",
  "a pure callback": "this.last = m.texts.map((text) => inner(text)).join();",
  "a pure function of the state": "this.last = first(this.list);",
  "a spread into a built-in": "this.count = Math.max(0, ...m.numbers);",
  "a spread into `push`": "this.list.push(...m.texts);",
  "a spread into an own function": "this.count = countOf(...m.numbers);",
  "a spread into `new`": "this.count = new Bag(...m.numbers).size;",
  "a spread of a set": "this.count = Math.min(...new Set(m.numbers));",
  "`apply`": "this.count = Math.max.apply(null, m.numbers);",
};
const TOTAL_CALLS = {
  "a spread of a tuple": "this.count = Math.max(...m.pair);",
  "a spread into a list": "this.count = [...m.numbers].length;",
  "`apply` with a literal": "this.count = Math.max.apply(null, [1, m.text.length]);",
};
const CATCHING = {
  directly: "try { inner(m.text); } catch (error) { if (error instanceof Bag) this.count++; }",
  "behind a recursion": "try { descend(m.text, 3); } catch (error) { if (error instanceof Bag) this.count++; }",
};

const functions = Object.values({ ...THROWING, ...TOTAL });
const handlers = [
  ...Object.keys({ ...THROWING, ...TOTAL }).map((name, i) => [name, `this.last = f${String(i)}(m.text);`] as const),
  ...Object.entries({ ...THROWING_CALLS, ...TOTAL_CALLS, ...CATCHING }),
];

/** Each handler has a role of its own, so that an opaque one does not affect the others. */
const SOURCE = `import { injective, On, pure, Role } from "riven";
  interface Message { text: string; texts: string[]; numbers: number[]; pair: [number, number] }
  const inner = pure((text: string): string => escape(text));
  const safe = pure((text: string): string | undefined => { ${SAFE} });
  const named = injective((text: string): string => escape(text));
  const bare = pure(escape);
  const first = pure((list: string[]): string => list[0]!.trim());
  const countOf = (...all: number[]): number => all.length;
  const descend = (text: string, n: number): string => (n > 0 ? descend(text, n - 1) : inner(text));
  class Bag { size: number; constructor(...all: number[]) { this.size = all.length; } }
  ${functions.map((body, i) => `const f${String(i)} = pure((text: string): string | undefined => { ${body} });`).join("\n")}
  ${handlers.map(([, body], i) => roleWith(i, body)).join("\n")}`;

function roleWith(index: number, body: string): string {
  return `@Role() export class Role${String(index)} {
    last: string | undefined = ""; count = 0; list: string[] = [];
    @On() take(m: Message): void { ${body} }
    @On() add(m: Message): void { this.list.push(m.text); }
  }`;
}

let bodies: readonly (HandlerBody | undefined)[] = [];
beforeAll(() => {
  const { protocol } = compileProject(openInMemory({ "protocol.ts": SOURCE }));
  bodies = protocol.roles.map((role) => role.handlers[0]?.body);
});

function factsOf(name: string): { readonly mayThrow: boolean; readonly isOpaque: boolean } {
  const body = bodies[handlers.findIndex(([title]) => title === name)];
  if (body === undefined) throw new Error(`No handler has ${name}.`);
  return { mayThrow: body.throws.length > 0, isOpaque: body.opaque.length > 0 };
}

it.each(Object.keys({ ...THROWING, ...THROWING_CALLS }))("finds a throw site for %s", (name) => {
  expect(factsOf(name)).toEqual({ mayThrow: true, isOpaque: false });
});

it.each(Object.keys({ ...TOTAL, ...TOTAL_CALLS }))("finds no throw site for %s", (name) => {
  expect(factsOf(name)).toEqual({ mayThrow: false, isOpaque: false });
});

it.each(Object.keys(CATCHING))("knows nothing about an error that unanalysed code has thrown %s", (name) => {
  expect(factsOf(name).isOpaque).toBe(true);
});

it.each([
  ["voucher-opened-before-the-forward", "open\\(", ["RVN252"]],
  ["maximum-taken-before-the-forward", "Math\\.max", []],
])("keeps the call of %s upstream", (name, call, warnings) => {
  const { files, diagnostics } = compileProject(openInMemory(sourcesOf(readFixture(name))), { typeCheckOutput: false });
  const callers = files.filter(
    ({ path, text }) => /server\.\w+\.ts$/.test(path) && new RegExp(`^ +\\w.*(?:${call})`, "m").test(text),
  );
  expect(callers.map(({ path }) => path)).toEqual(["rewritten/server.main.ts"]);
  expect(diagnostics.map(({ code }) => code).filter((code) => code === "RVN252")).toEqual(warnings);
});
