/** A decorator that the analysis cannot follow may apply `@Fifo`, so the senders of its role must keep their order. */
import { checkFixture } from "../../support/fixtures.ts";

function codesWith(top: string, decorator: string, components: string): readonly string[] {
  const files = {
    "protocol.ts": `import { Fifo, On, peer, Role, type Ref } from "riven";
      ${top}
      @Role({ external: true }) export abstract class Client { abstract got(m: { text: string }): void; }
      @Role() export class Reader {
        private readonly server = peer(() => Server);
        private text = "";
        @On() start(m: { k: string }): void { this.server.read(m); }
        ${decorator} @On() line(m: { text: string }): void { this.text += m.text; }
      }
      @Role() export class Server {
        @On() read(m: { k: string }, from: Ref<Reader>): void { from.line({ text: m.k }); from.line({ text: "end" }); }
      }`,
    "riven.plan.ts": `import { plan } from "riven";
      import { Server } from "./protocol.ts";
      export default plan(Server, ${components});`,
  };
  return [...new Set(checkFixture({ files }).errors.map(({ code }) => code))];
}

describe.each([
  ['{ out: { moves: ["read -> Reader.line#2"] } }', "RVN210"],
  ['{ main: { by: "k", into: 2 } }', "RVN312"],
])("the plan %s", (components, code) => {
  it.each([
    ["const Ordered = Fifo;", "@Ordered()"],
    ["const Ordered = Fifo();", "@Ordered"],
    ["function Ordered() { return Fifo(); }", "@Ordered()"],
  ])("is refused with %s", (top, decorator) => {
    expect(codesWith(top, decorator, components)).toEqual([code]);
  });

  it("is accepted with a decorator that does nothing", () => {
    expect(codesWith("function Noted(..._: unknown[]): void {}", "@Noted", components)).toEqual([]);
  });
});

it("refuses to partition a sender if code applies `@Fifo` by hand", () => {
  const call = 'static { (Fifo() as Function)(this.prototype, "line", {}); }';
  expect(codesWith("", call, '{ main: { by: "k", into: 2 } }')).toEqual(["RVN315"]);
});
