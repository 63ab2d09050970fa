/**
 * Relates a profile to the calls in an application's code. A profile names functions, so the call graph has to tell
 * which call of one function has run the next. It also supplies the callers that an `await` has cut from a stack.
 */
import { ts } from "ts-morph";
import { packageOf } from "../../loader/packageOf.ts";
import { cached } from "../../model/lookUp.ts";
import { memoise } from "../../model/term.ts";
import { isCallee, nameOf, type FunctionWithBody } from "../ahead/callGraph.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import type { AheadProject } from "../inPlace/application.ts";
import { isTestFile } from "../inPlace/checkCallers.ts";
import { mayBePromise } from "../inPlace/readHandlers.ts";
import { callOf, unwrapped } from "../syntax/references.ts";
import { nodeAround, nodesIn } from "../syntax/walk.ts";

export interface ProfiledFunction {
  /** An absolute path, or the name of one of Node's modules. */
  readonly file: string;
  readonly name: string;
  /** A place in its head. Both start at 0. */
  readonly line: number;
  readonly column: number;
}

export interface ProfiledStack {
  /** The outermost comes first. */
  readonly functions: readonly ProfiledFunction[];
  /** Its share of the busy time. */
  readonly share: number;
}

export interface HotCall {
  readonly call: ts.CallExpression;
  readonly share: number;
  /** Two calls have a stack in common if one runs the other. */
  readonly stacks: ReadonlySet<ProfiledStack>;
}

/** The calls by which some functions lead to a hot call, each with the function that it runs. */
export type CallRoutes = ReadonlyMap<ts.CallExpression, FunctionWithBody>;

/** A caller with less than this part of the busiest one's time is not on the path of the load. */
const RARE_CALLER = 0.1;

export class HotCalls {
  readonly #calls = new Map<ts.CallExpression, { share: number; stacks: Set<ProfiledStack> }>();
  readonly #callers = new Map<FunctionWithBody, Set<ts.CallExpression>>();
  readonly #sampled = new Set<ts.Node | undefined>();
  readonly #packageOf = memoise((file: ts.SourceFile) => packageOf(file.fileName).name?.replace(/^@types\//, ""));

  /** @param scripts The modules that only drive the application. */
  constructor(
    private readonly application: AheadProject,
    stacks: readonly ProfiledStack[],
    private readonly scripts: readonly string[],
  ) {
    const cut = stacks.filter((stack) => !this.#add(stack));
    this.#addCutStacks(cut);
  }

  /** Lists the calls by falling share, so that a call precedes those that it runs. */
  list(): readonly HotCall[] {
    return [...this.#calls].map(([call, found]) => ({ call, ...found })).sort((a, b) => b.share - a.share);
  }

  /** Lists the functions that lead to a call, the nearest first, and the calls between them. */
  routesTo(call: ts.Node): { readonly functions: readonly FunctionWithBody[]; readonly routes: CallRoutes } {
    const functions = new Set<FunctionWithBody>();
    const routes = new Map<ts.CallExpression, FunctionWithBody>();
    const climb = (node: ts.Node): void => {
      const owner = ownerOf(node);
      if (owner === undefined || functions.has(owner)) return;
      functions.add(owner);
      if (ts.isCallExpression(owner.parent)) return climb(owner);
      for (const caller of this.#callersOf(owner)) {
        if (!routes.has(caller)) routes.set(caller, owner);
        climb(caller);
      }
    };
    climb(call);
    return { functions: [...functions], routes };
  }

  #callersOf(code: FunctionWithBody): readonly ts.CallExpression[] {
    const shareOf = (call: ts.CallExpression): number => this.#calls.get(call)?.share ?? 0;
    const observed = this.#callers.get(code);
    if (observed !== undefined) {
      const least = Math.max(...[...observed].map(shareOf)) * RARE_CALLER;
      return [...observed].filter((call) => shareOf(call) >= least).sort((a, b) => shareOf(b) - shareOf(a));
    }
    const written = this.application
      .usesOf(ts.isExpression(code) ? code.parent : code)
      .flatMap((use) => callOf(ts.isPropertyAccessExpression(use.parent) ? use.parent : use) ?? [])
      .filter(ts.isCallExpression)
      .filter((call) => this.#isApplication(call.getSourceFile()));
    const likely = written.filter((call) => this.#sampled.has(ownerOf(call)));
    return likely.length > 0 ? likely : written;
  }

  /** Returns false for a stack without a function of the project. */
  #add(stack: ProfiledStack): boolean {
    const codes = stack.functions.map(this.#codeOf);
    for (const [i, code] of codes.entries()) {
      const next = stack.functions[i + 1];
      if (code !== undefined) this.#sampled.add(code);
      if (code === undefined || next === undefined) continue;
      const callee = codes[i + 1];
      const inner = callee ?? codes[i + 2];
      const passing = callsIn(code).filter((call) => call === inner?.parent);
      const calls = passing.length > 0 ? passing : this.#callsOf(code, next, callee);
      for (const call of calls) {
        this.#count(call, stack, 1 / calls.length);
        if (callee !== undefined) cached(this.#callers, callee, () => new Set()).add(call);
      }
    }
    return stack.functions.some(({ file }) => this.#fileAt(file) !== undefined);
  }

  /** A stack that begins in a package continues one of the asynchronous calls of that package, most likely a busy one. */
  #addCutStacks(stacks: readonly ProfiledStack[]): void {
    const byPackage = new Map<string | undefined, ProfiledStack[]>();
    const packages = new Map<string, string | undefined>();
    for (const stack of stacks) {
      const file = stack.functions[0]?.file ?? "";
      const name = file.includes("/node_modules/") ? cached(packages, file, () => packageOf(file).name) : undefined;
      if (name !== undefined) cached(byPackage, name, () => []).push(stack);
    }
    const sampled = [...this.#sampled].flatMap((code) => (code === undefined ? [] : callsIn(code)));
    const asynchronous = sampled.filter(
      (call) => byPackage.has(this.#packageCalledBy(call)) && mayBePromise(this.application.graph.checker, call),
    );
    for (const [name, own] of byPackage) {
      const calls = asynchronous.filter((call) => this.#packageCalledBy(call) === name);
      const weights = calls.map((call) => this.#calls.get(call)?.share ?? Number.EPSILON);
      const whole = weights.reduce((sum, weight) => sum + weight, 0);
      for (const [i, call] of calls.entries())
        for (const stack of own) this.#count(call, stack, (weights[i] ?? 0) / whole);
    }
  }

  #count(call: ts.CallExpression, stack: ProfiledStack, part: number): void {
    const found = cached(this.#calls, call, () => ({ share: 0, stacks: new Set<ProfiledStack>() }));
    if (!found.stacks.has(stack)) found.share += stack.share * part;
    found.stacks.add(stack);
  }

  /** Lists the calls of a function that may have run the next one. */
  #callsOf(code: ts.Node, next: ProfiledFunction, callee: FunctionWithBody | undefined): readonly ts.CallExpression[] {
    const { graph } = this.application;
    const calls = callsIn(code);
    const name = callee === undefined ? next.name.replace(/.*\./, "") : nameOf(callee);
    const named = calls.filter((call) => calledName(call) === name);
    const reaching = calls.filter((call) => callee !== undefined && graph.calleesOf(call).includes(callee));
    if (reaching.length > 0) return reaching;
    if (named.length > 0 || !next.file.includes("/node_modules/")) return named;
    return calls.filter((call) => next.file.includes(`/node_modules/${this.#packageCalledBy(call) ?? ""}/`));
  }

  readonly #packageCalledBy = memoise((call: ts.CallExpression): string | undefined => {
    const { graph } = this.application;
    const declaration = graph.declarationOf(unwrapped(call.expression));
    const isOfPackage = declaration !== undefined && !graph.isOwn(declaration) && !isOfStandardLibrary(declaration);
    return isOfPackage ? this.#packageOf(declaration.getSourceFile()) : undefined;
  });

  readonly #codeOf = memoise(({ file, line, column }: ProfiledFunction): FunctionWithBody | undefined => {
    const source = this.#fileAt(file);
    const start = source && this.#isApplication(source) ? source.getLineStarts()[line] : undefined;
    if (source === undefined || start === undefined) return undefined;
    return ts.findAncestor(nodeAround(source, start + column, start + column + 1), isCallee);
  });

  #fileAt(file: string): ts.SourceFile | undefined {
    const { open, graph } = this.application;
    const source = open.program.getSourceFile(file);
    return source && graph.isOwn(source) ? source : undefined;
  }

  #isApplication(file: ts.SourceFile): boolean {
    return !this.scripts.includes(file.fileName) && !isTestFile(this.application.open.root, file);
  }
}

export function ownerOf(node: ts.Node): FunctionWithBody | undefined {
  return ts.findAncestor(node.parent, isCallee);
}

/** Returns `verify` for `keys.get(id).verify(vote)`. */
export function calledName({ expression }: ts.CallExpression): string {
  const target = unwrapped(expression);
  if (ts.isPropertyAccessExpression(target)) return target.name.text;
  return ts.isIdentifier(target) ? target.text : "";
}

const callsIn = memoise((code: ts.Node): readonly ts.CallExpression[] =>
  nodesIn(code, (node) => node === code || !isCallee(node)).filter(ts.isCallExpression),
);
