/** Generates protocols whose branches, depth of calls or number of handlers grow with a size. */

export interface Shape {
  readonly name: string;
  /** The number of branches, levels or handlers, in ascending order. */
  readonly sizes: readonly number[];
  /** Returns the text of `protocol.ts`. */
  readonly source: (size: number) => string;
  /** The plan keeps the order of messages, so its proof compares every two handlers. */
  readonly isOrdered?: true;
}

const BRANCHES = [25, 50, 100, 200];
const DEPTHS = [5, 10, 20, 30];
const HANDLERS = [20, 50, 100, 200];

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

/** Each handler uses several Maps many times under one key, and reports to its client. */
function manyHandlers(count: number): string {
  const update = (map: string): string =>
    `if ((this.m${map}.get(key) ?? 0) < n) this.m${map}.set(key, n); else if (n < 0) this.m${map}.delete(key);`;
  const handler = (i: string): string => `  @On() request${i}(m: { key: string; n: number }, from: Ref<Client>): void {
    this.update(m.key, m.n);
    this.update(m.key, m.n + ${i});
    from.done({ key: m.key, value: this.m0.get(m.key) ?? 0 });
  }`;
  return `import { On, Role, type Ref } from "riven";
@Role({ external: true }) export abstract class Client {
  abstract done(m: { key: string; value: number }): void;
}
@Role() export class Server {
${lines(6, (i) => `  private readonly m${i} = new Map<string, number>();`)}
${lines(count, handler)}
  private update(key: string, n: number): void {
${lines(6, update)}
  }
}
`;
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
  { name: "handlers that share state", sizes: HANDLERS, source: manyHandlers, isOrdered: true },
];

/** The plan asks for a proof about every access to the state. */
export function planOf({ isOrdered }: Shape): string {
  return `import { plan } from "riven";
import { Server } from "./protocol.ts";
export default [plan(Server, { main: { by: "key", into: 3 } })];
${isOrdered === true ? "" : 'export const network = "unordered";'}
`;
}
