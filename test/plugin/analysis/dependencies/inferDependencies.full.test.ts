import { inferDependencies, isFunction } from "../../../../plugin/analysis/dependencies/inferDependencies.ts";
import type { Equation } from "../../../../plugin/analysis/dependencies/equations.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { termSignature } from "../../../../plugin/model/printTerm.ts";
import { column } from "../../../support/model.ts";
import { readSource } from "../../../support/protocolInMemory.ts";
import { operatorNamed } from "../../../support/operators.ts";

const print = ({ of, is }: Equation): string => `${termSignature(of)} = ${termSignature(is)}`;

/** Returns the established and refuted equations of `Node.keep`. Gates send to frontends, which send to the node. */
function known(keep: string, frontend: string, gate = ""): readonly string[] {
  const { protocol } = readSource(`
export const hash = (text: string): number => text.length * 7;
export const pair = (a: string, b: string): number => a.length * b.length;
export const sized = (text: string, unit?: string): number => text.length * (unit ?? "").length;
@Role({ external: true }) export abstract class Client { abstract ok(m: { id: string }): void; }
@Role() export class Node { @On() keep(m: ${keep}, _from: Ref<Frontend>): void {} }
@Role() export class Frontend { private readonly node = peer(() => Node); private readonly me = self(); ${frontend} }
@Role() export class Gate { private readonly frontend = peer(() => Frontend); ${gate} }`);
  const { established: established = [], refuted = [] } = inferDependencies(protocol).get("Node.keep") ?? {};
  return [...established.map(print), ...refuted.map((one) => `not ${print(one)}`)];
}

const MARKED = "{ text: string; mark: number }";
const enter = (send: string, type = "{ text: string; other: string }"): string =>
  `@On() enter(m: ${type}, _from: Ref<Client>): void { ${send} }`;

describe("inferDependencies", () => {
  it.each<readonly [string, string, string, readonly string[]]>([
    [
      "a function of another column",
      MARKED,
      "this.node.keep({ text: m.text, mark: hash(m.text) });",
      ["m.mark = hash(m.text)"],
    ],
    [
      "each equation once",
      MARKED,
      "this.node.keep({ text: m.text, mark: hash(m.text) }); this.node.keep({ text: m.other, mark: hash(m.other) });",
      ["m.mark = hash(m.text)"],
    ],
    [
      "no equation that one of two sends violates",
      MARKED,
      "this.node.keep({ text: m.text, mark: hash(m.text) }); this.node.keep({ text: m.text, mark: hash(m.other) });",
      ["not m.mark = hash(m.text)"],
    ],
    [
      "the equations that both sends satisfy",
      "{ text: string; mark: number; size: number }",
      `this.node.keep({ text: m.text, mark: hash(m.text), size: m.text.length });
       this.node.keep({ text: m.text, mark: hash(m.other), size: m.text.length });`,
      ["m.size = .length(m.text)", "not m.mark = hash(m.text)"],
    ],
    ["nothing from constants", MARKED, "this.node.keep({ text: m.text, mark: 5 });", []],
    [
      "nothing from values that are not sent",
      MARKED,
      "this.node.keep({ text: m.text, mark: pair(m.text, m.other) });",
      [],
    ],
    ["the sender", "{ owner: string }", "this.node.keep({ owner: this.me.id });", ["m.owner = from.id"]],
    [
      "nothing from optional or non-primitive columns",
      "{ text: string; mark?: number; all: readonly number[] }",
      "this.node.keep({ text: m.text, mark: hash(m.text), all: [hash(m.text)] });",
      [],
    ],
  ])("infers %s", (_, keep, send, equations) => {
    expect(known(keep, enter(send))).toEqual(equations);
  });

  const passOn = `@On() enter(m: ${MARKED}, _from: Ref<Gate>): void { this.node.keep(m); }`;
  const open = (sends: string): string => `@On() open(m: { text: string }, _from: Ref<Client>): void { ${sends} }`;
  const marked = "this.frontend.enter({ text: m.text, mark: hash(m.text) });";

  it("uses the equations of the received message until they are refuted", () => {
    expect(known(MARKED, passOn, open(marked))).toEqual(["m.mark = hash(m.text)"]);
    expect(known(MARKED, passOn, open(`${marked} this.frontend.enter({ text: m.text, mark: 1 });`))).toEqual([
      "not m.mark = hash(m.text)",
    ]);
  });

  it("matches arguments in any of their forms", () => {
    const same = "{ a: string; b: string }";
    const frontend = `@On() enter(m: ${same}, _from: Ref<Gate>): void { this.node.keep({ text: m.b, mark: hash(m.a) }); }`;
    const gate = open("this.frontend.enter({ a: m.text, b: m.text });");
    expect(known(MARKED, frontend, gate)).toContain("m.mark = hash(m.text)");
  });

  it("follows an object spread into a payload, unless another spread may override it", () => {
    const both = `{ first: ${MARKED}; second: ${MARKED} }`;
    const frontend = (sent: string): string =>
      `@On() enter(m: ${both}, _from: Ref<Gate>): void { this.node.keep(${sent}); }`;
    const gate = open(
      "this.frontend.enter({ first: { text: m.text, mark: hash(m.text) }, second: { text: m.text, mark: 2 } });",
    );
    expect(known(MARKED, frontend("{ ...m.first }"), gate)).toContain("m.mark = hash(m.text)");
    expect(known(MARKED, frontend("{ ...m.first, ...m.second }"), gate)).toEqual([]);
  });

  it("does not drop an argument whose sent value is unknown", () => {
    const unit = "{ unit: string }";
    const frontend = `@On() enter(m: { text: string; first: ${unit}; second: ${unit} }, _from: Ref<Client>): void {
      this.node.keep({ text: m.text, unit: m.first.unit, mark: sized(m.text, m.first.unit) });
      this.node.keep({ ...m.first, ...m.second, text: m.text, mark: sized(m.text) });
    }`;
    expect(known("{ text: string; unit: string; mark: number }", frontend)).toEqual([
      "not m.mark = sized(m.text, m.unit)",
      "not m.mark = sized(m.text)",
    ]);
  });
});

const pure = (name: string, ...args: readonly Term[]): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});
const [A, B] = [column("a"), column("b")];

describe("isFunction", () => {
  it.each([
    A,
    pure("protocol.ts#hash", A),
    pure("?:", A, B, A),
    pure("??", A, B),
    pure("array", A, pure(".split", A, B)),
    pure("array", A, pure("`${}/`", A), pure("-", A), pure("String", A)),
  ])("accepts %j", (term) => {
    expect(isFunction(term)).toBe(true);
  });

  it.each([pure("some way that lowering has named", A), pure("array", A, pure("when", B, A))])(
    "rejects %j, whose value depends on the handler",
    (term) => {
      expect(isFunction(term)).toBe(false);
    },
  );
});
