import { openInMemory } from "../../../support/openInMemory.ts";
import type { CompileResult } from "../../../../plugin/compileResult.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";

function compileGateway(body: string, from = "", options = ""): CompileResult {
  const source = `import { On, peer, Role, type Ref } from "riven";
    @Role({ external: true }) export abstract class Client { abstract reply(m: { id: string }): void; }
    @Role() export class Monitor { @On() stored(m: { id: string }): void {} }
    @Role() export class Gateway {
      private readonly server = peer(() => Server);
      @On() write(m: { id: string }): void { ${body} }
    }
    @Role() export class Server { @On(${options}) put(m: { id: string }${from}): void {} }
    function repeat(server: Ref<Server>, n: number): void { if (n > 0) { repeat(server, n - 1); server.put({ id: "" }); } }`;
  return compileProject(openInMemory({ "protocol.ts": source }));
}

const SENDS = [
  "this.server.put(m);",
  "repeat(this.server, 2);",
  "try { this.server.put(m); } catch { return; }",
  "const later = [() => this.server.put(m)]; later[0]?.();",
];

test.each(SENDS)("a handler without from accepts only the role that sends to it: %s", (body) => {
  expect(compileGateway(body).schema?.roles["Server"]?.handlers["put"]?.senders).toEqual(["Gateway"]);
});

test("a handler that no role sends to accepts external roles", () => {
  expect(compileGateway("").schema?.roles["Server"]?.handlers["put"]?.senders).toEqual(["Client"]);
});

test.each(SENDS)("a send from a role that from does not name is an error: %s", (body) => {
  const errors = (from: string): readonly string[] =>
    compileGateway(body, `, from: ${from}`).diagnostics.flatMap(({ severity, message }) =>
      severity === "error" ? [message] : [],
    );
  expect(errors("Ref<Monitor>")).toEqual(["`Server.put` does not accept messages from `Gateway`"]);
  expect(errors("Ref<Monitor | Gateway>")).toEqual([]);
  expect(errors("Ref<Monitor> | Ref<Gateway>")).toEqual([]);
});

test.each([
  ["", "{ external: true }", ["Client", "Gateway"]],
  [", n = 1", '{ parameters: ["m", "n"], external: true }', ["Client", "Gateway"]],
  ["", "{ external: false }", ["Gateway"]],
])("the option external decides whether applications may send too: (m%s) with %s", (more, options, senders) => {
  const { schema } = compileGateway("this.server.put(m);", more, options);
  expect(schema?.roles["Server"]?.handlers["put"]?.senders).toEqual(senders);
});

test("the option external cannot widen the type of a sender", () => {
  const { diagnostics } = compileGateway("", ", from: Ref<Gateway>", "{ external: true }");
  expect(diagnostics.map(({ message }) => message)).toContain("`put` has both a sender and the option `external`");
});

describe("with a send that opaque code hides", () => {
  const hidden = "Reflect.apply(Reflect.get(Object(this.server), m.id), this.server, [m]);";
  const errorsOf = ({ diagnostics }: CompileResult): readonly string[] =>
    diagnostics.filter(({ severity }) => severity === "error").map(({ message }) => message);

  test("only the handlers within its reach must say who may call them", () => {
    expect(errorsOf(compileGateway(hidden))).toEqual(["`Server.put` must say who may call it"]);
  });

  test.each([
    ["", "{ external: false }", ["Gateway"]],
    ["", "{ external: true }", ["Client", "Gateway"]],
    [", from: Ref<Gateway>", "", ["Gateway"]],
  ])("(m%s) with %s says so", (from, options, senders) => {
    const { schema } = compileGateway(hidden, from, options);
    expect(schema?.roles["Server"]?.handlers["put"]?.senders).toEqual(senders);
  });

  test("a reference from a generic helper may be to any role", () => {
    const source = `import { On, peers, Role } from "riven";
      const link = <R extends object>(role: new () => R): unknown => peers(() => role);
      @Role() export class Server { @On() put(m: { id: string }): void {} }
      @Role() export class Gateway {
        private readonly servers = link(Server);
        @On({ external: true }) write(m: { id: string }): void { Reflect.get(Object(this.servers), m.id); }
      }`;
    expect(errorsOf(compileProject(openInMemory({ "protocol.ts": source })))).toContain(
      "`Server.put` must say who may call it",
    );
  });
});

test("the option external closes a handler that no role sends to", () => {
  expect(compileGateway("", "", "{ external: false }").schema?.roles["Server"]?.handlers["put"]?.senders).toEqual([]);
});

test("a send through a reference without its type is still seen", () => {
  const { schema } = compileGateway("(this.server as unknown as { put(m: object): void }).put(m);");
  expect(schema?.roles["Server"]?.handlers["put"]?.senders).toEqual(["Gateway"]);
});
