/** A forward carries only plain data, and moved code must not throw on it. */
import { checkFixture } from "../../../support/fixtures.ts";

it.each([
  ["JSON.stringify(m.row)", true],
  ["JSON.stringify(structuredClone(m.row))", true],
  ["JSON.stringify(m.row.id)", false],
])("decides whether an undeclared bigint can make a moved %s throw", (expression, isRefused) => {
  const files = {
    "protocol.ts": `import { Every, On, peer, Role, type Ref } from "riven";
      @Role() export class Log { @On() note(m: { text: string }): void {} }
      @Role() export class Front {
        private readonly server = peer(() => Server);
        @Every(10) tick(): void { const row = { id: "a", amount: 1n }; this.server.go({ row }); }
      }
      @Role() export class Server {
        private count = 0;
        private readonly log = peer(() => Log);
        @On() go(m: { row: { id: string } }, _from: Ref<Front>): void { this.count += 1; this.log.note({ text: ${expression} }); }
      }`,
    "riven.plan.ts": `import { plan } from "riven";
      import { Server } from "./protocol.ts";
      export default plan(Server, { other: { moves: ["go -> Log.note"] } });`,
  };
  const { errors, files: emitted } = checkFixture({ files });
  const moved = emitted.filter(({ path }) => path.includes("other")).map(({ text }) => text);
  expect(errors.length > 0 || !moved.join().includes("JSON.stringify")).toBe(isRefused);
});

it.each([
  ["Reflect.construct(URL, [text])", ["RVN205"]],
  ["({ pathname: text })", []],
])("forwards the result of a pure function only if it is known to be plain data: %s", (result, codes) => {
  const files = {
    "protocol.ts": `import { On, peer, pure, Role } from "riven";
      const parse = pure((text: string): { pathname: string } => ${result});
      function show(url: { pathname: string }): string { return url.pathname; }
      @Role() export class Log { @On() note(m: { text: string }): void {} }
      @Role() export class Server {
        private count = 0;
        private readonly log = peer(() => Log);
        @On() go(): void { const url = parse("http://a/" + String(this.count++)); this.log.note({ text: show(url) }); }
      }`,
    "riven.plan.ts": `import { plan } from "riven";
      import { Server } from "./protocol.ts";
      export default plan(Server, { other: { moves: ["go -> Log.note"] } });`,
  };
  expect(checkFixture({ files }).errors.map(({ code }) => code)).toEqual(codes);
});
