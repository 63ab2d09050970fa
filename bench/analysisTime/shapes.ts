/** Generates protocols with one handler whose branches or depth of calls grow with a size. */

export interface Shape {
  readonly name: string;
  /** The number of branches or levels, in ascending order. */
  readonly sizes: readonly number[];
  /** Returns the text of `protocol.ts`. */
  readonly source: (size: number) => string;
}

const BRANCHES = [25, 50, 100, 200];
const DEPTHS = [5, 10, 20, 30];

function lines(count: number, line: (i: string, next: string) => string): string {
  return Array.from({ length: count }, (_, i) => line(String(i), String(i + 1))).join("\n");
}

function protocol(body: string, { methods = "", functions = "" } = {}): string {
  return `import { On, Role, type Ref } from "riven";
${functions}
@Role({ external: true }) export abstract class Client {
  abstract done(m: { value: number }): void;
}
@Role() export class Server {
  private readonly counts = new Map<string, number>();
  @On() request(m: { key: string; n: number }, from: Ref<Client>): void {
    let value = 0;
${body}
    from.done({ value });
  }
${methods}
}
`;
}

const INCREMENT = "this.counts.set(key, (this.counts.get(key) ?? 0) + n);";

function branches(name: string, branch: (i: string) => string): Shape {
  return { name, sizes: BRANCHES, source: (size) => protocol(lines(size, branch)) };
}

function functionChain(name: string, calls: (next: string) => string): Shape {
  const source = (depth: number): string =>
    protocol("value = f0(m.n);", {
      functions: `${lines(depth, (i, next) => `function f${i}(n: number): number { return ${calls(`f${next}`)}; }`)}
function f${String(depth)}(n: number): number { return n % 7; }`,
    });
  return { name, sizes: DEPTHS, source };
}

function methodChain(name: string, calls: (next: string) => string): Shape {
  const source = (depth: number): string =>
    protocol("this.f0(m.key, m.n);", {
      methods: `${lines(depth, (i, next) => `private f${i}(key: string, n: number): void { ${INCREMENT} ${calls(`this.f${next}`)} }`)}
private f${String(depth)}(key: string, n: number): void { ${INCREMENT} }`,
    });
  return { name, sizes: DEPTHS, source };
}

export const SHAPES: readonly Shape[] = [
  branches("ifs that assign a variable", (i) => `if (m.n > ${i}) value += ${i};`),
  branches("ifs that write state", (i) => `if (m.n > ${i}) this.counts.set(m.key, (this.counts.get(m.key) ?? 0) + 1);`),
  branches("ifs that return early", (i) => `if (m.n === ${i}) { this.counts.set(m.key, ${i}); return; }`),
  branches("an else-if chain", (i) => `${i === "0" ? "" : "else "}if (m.n === ${i}) this.counts.set(m.key, ${i});`),
  functionChain("functions that call the next once", (next) => `${next}(n + 1) + 1`),
  functionChain("functions that call the next twice", (next) => `${next}(n + 1) + ${next}(n + 2)`),
  methodChain("methods that call the next once", (next) => `${next}(key, n + 1);`),
  methodChain("methods that call the next twice", (next) => `${next}(key, n + 1); ${next}(key, n + 2);`),
];

/** The plan asks for a proof about every access to the state. */
export const PLAN = `import { plan } from "riven";
import { Server } from "./protocol.ts";
export default [plan(Server, { main: { by: "key", into: 3 } })];
export const network = "unordered";
`;
