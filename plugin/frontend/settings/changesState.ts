/**
 * Reads in a package's JavaScript whether a call may change state that outlives it. The types cannot tell:
 * `dayjs.locale(name)` has the signature of `_.capitalize(text)`.
 */
import { ts } from "ts-morph";
import { MUTATORS } from "../../../decorators/constants.ts";
import type { FunctionWithBody } from "../ahead/callGraph.ts";
import { isAccess, isAssignment, thisContainer, writtenBy } from "../desugar/nodes.ts";
import { contains } from "../syntax/contains.ts";
import { isReference, isWrapper, unwrapped } from "../syntax/references.ts";
import { nodesIn } from "../syntax/walk.ts";
import type { Origin } from "./origins.ts";
import { borrowedBy, openPackage, type PackageCode } from "./packageCode.ts";

const MUTATING_METHODS = new Set([...MUTATORS.values()].flat());
const MUTATING_FUNCTIONS = /^(?:Object|Reflect)\.(?:assign|set|defineProperty|defineProperties|deleteProperty)$/;

/** An export that cannot be found, as in an addon, counts as a change. */
export function changesState({ path, importer }: Origin, { entersCallees = true } = {}): boolean {
  const [specifier = "", ...members] = path;
  const code = openPackage(specifier, importer);
  const functions = code?.exported(members.at(-1)) ?? [];
  if (code === undefined || functions.length === 0) return true;
  return functions.some((entry) => {
    const call = new Call(code, entry, members.length > 0);
    if (entersCallees) call.enterCallees();
    return call.changesState();
  });
}

/** Tests for a class whose constructor itself keeps an argument outside its instance. */
export function constructorChangesState({ path: [specifier = "", ...members], importer }: Origin): boolean {
  const code = openPackage(specifier, importer);
  const constructors = code?.exported(members.at(-1)).filter(ts.isConstructorDeclaration) ?? [];
  return code !== undefined && constructors.some((entry) => new Call(code, entry, false).storesArgument());
}

/** The functions that one call of the application runs. Their variables end with it, and all others last. */
class Call {
  private readonly code: PackageCode;
  private readonly entry: FunctionWithBody;
  private readonly running: Set<ts.Node>;
  /** The parameters that may receive a lasting object. A function stands for its `this`. */
  private readonly lasting: Set<ts.Node>;

  constructor(code: PackageCode, entry: FunctionWithBody, hasReceiver: boolean) {
    this.code = code;
    this.entry = entry;
    this.running = new Set([entry]);
    this.lasting = new Set(hasReceiver ? [entry] : []);
  }

  enterCallees(): void {
    for (let known = 0; known < this.running.size + this.lasting.size;) {
      known = this.running.size + this.lasting.size;
      for (const running of this.running)
        for (const call of nodesIn(running).filter(ts.isCallExpression)) this.enter(call);
    }
  }

  changesState(): boolean {
    const nodes = [...this.running].flatMap((running) => nodesIn(running));
    return nodes.some((node) => (this.isWrite(node) && this.isChosen(node)) || this.runsPlugin(node));
  }

  storesArgument(): boolean {
    const isParameter = (node: ts.Node): boolean =>
      ts.isIdentifier(node) && this.code.variableOf(node)?.parent === this.entry;
    return nodesIn(this.entry, (node) => node === this.entry || !ts.isFunctionLike(node))
      .filter(isAssignment)
      .some(
        (node) => this.isWrite(node) && !ts.isElementAccessExpression(node.left) && contains(node.right, isParameter),
      );
  }

  private enter(call: ts.CallExpression): void {
    const [borrowed] = borrowedBy(call);
    const callee = borrowed ?? unwrapped(call.expression);
    const owner = isAccess(callee) ? callee.expression : undefined;
    const [receiver, ...passed] = borrowed === undefined ? [owner, ...call.arguments] : call.arguments;
    // Without an argument, a function such as `config()` is a getter.
    if (passed.length === 0 || (owner !== undefined && !this.lasts(owner))) return;
    for (const called of this.code.functionsOf(callee)) {
      this.running.add(called);
      if (this.lasts(receiver)) this.lasting.add(called);
      for (const [index, parameter] of called.parameters.entries())
        if (this.lasts(passed[index])) this.lasting.add(parameter);
    }
  }

  private isWrite(node: ts.Node): boolean {
    const target = writtenBy(node);
    if (target !== undefined && isAccess(target)) return this.lasts(target.expression);
    if (target !== undefined) return ts.isIdentifier(target) && !this.isLocal(this.code.variableOf(target));
    if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return false;
    if (MUTATING_FUNCTIONS.test(node.expression.getText())) return this.lasts(node.arguments[0]);
    return MUTATING_METHODS.has(node.expression.name.text) && this.lasts(node.expression.expression);
  }

  /** Tests whether the caller can influence a write. Others fill a table on its first use, or reset a flag. */
  private isChosen(write: ts.Node): boolean {
    // For `enable()`, the call itself is the choice.
    const readsArguments = contains(this.entry, (node) => ts.isIdentifier(node) && node.text === "arguments");
    if (this.entry.parameters.length === 0 && !readsArguments) return true;
    const inputs = [write];
    for (let node = write; !this.running.has(node); node = node.parent)
      if (ts.isIfStatement(node) || ts.isSwitchStatement(node)) inputs.push(node.expression);
    const names = inputs.flatMap((input) => nodesIn(input)).filter(ts.isIdentifier);
    return names.some(
      (name) => name.text === "arguments" || (isReference(name) && this.isLocal(this.code.variableOf(name))),
    );
  }

  /** Tests for a call that hands a lasting object to the caller's function, as `dayjs.extend(plugin)` does. */
  private runsPlugin(node: ts.Node): boolean {
    if (!ts.isCallExpression(node) || !ts.isIdentifier(node.expression)) return false;
    const called = this.code.variableOf(node.expression);
    return (
      called?.parent === this.entry && ts.isParameter(called) && node.arguments.some((passed) => this.lasts(passed))
    );
  }

  /** Tests whether an expression may be, or be a part of, an object that outlives the call. */
  private lasts(root: ts.Node | undefined): boolean {
    const nodes = new Set(root && [root]);
    for (const node of nodes) {
      if (node.kind === ts.SyntaxKind.ThisKeyword && this.lasting.has(thisContainer(node) ?? node)) return true;
      const variable = ts.isIdentifier(node) && node.text !== "undefined" ? this.code.variableOf(node) : undefined;
      const holder =
        variable && ts.isBindingElement(variable) ? ts.walkUpBindingElementsAndPatterns(variable) : variable;
      if (holder !== undefined && (!this.isLocal(holder) || this.lasting.has(holder))) return true;
      for (const source of holder === undefined ? partsOf(node) : this.code.valuesOf(holder)) nodes.add(source);
    }
    return false;
  }

  private isLocal(variable: ts.Node | undefined): boolean {
    return ts.findAncestor(variable?.parent, (scope) => this.running.has(scope)) !== undefined;
  }
}

function partsOf(node: ts.Node): readonly ts.Node[] {
  if (isWrapper(node) || isAccess(node)) return [node.expression];
  if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse];
  return ts.isBinaryExpression(node) ? [node.left, node.right] : [];
}
