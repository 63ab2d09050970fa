/** Rewrites the writes of one module into calls of `runtime/compiled/compiledCode.ts`. */
import MagicString from "magic-string";
import { ts } from "ts-morph";
import { MUTATORS } from "./library.ts";
import {
  isWritten,
  lastOptional,
  type OptionalLink,
  outermost,
  skipWrappers,
  thisOwnerOf,
  visitEvaluated,
} from "./syntax.ts";

/** The specifier by which compiled modules import the runtime. The bundler resolves it. */
const COMPILED_CODE = "riven:compiled";

type Access = ts.PropertyAccessExpression | ts.ElementAccessExpression;

/**
 * Edits must be made for parents before their children. A prefix then follows the earlier prefixes at its position, and a
 * suffix precedes the earlier suffixes.
 */
export class Instrumenter {
  readonly text: MagicString;
  /** The name of the imported runtime. The module's temporary variables extend it. */
  private readonly runtime: string;
  private readonly variables = new Set<string>();
  private readonly unchained = new Set<ts.Node>();
  /** A computed name may be reached both by itself and with its member. */
  private readonly visited = new Set<ts.Node>();

  /**
   * @param hosted The classes of roles and components, whose fields log their own assignments.
   * @param errors The classes that extend an error.
   * @param sends The calls whose argument may hold an encoded part of a payload.
   */
  constructor(
    private readonly file: ts.SourceFile,
    private readonly hosted: ReadonlySet<ts.Node>,
    private readonly errors: ReadonlySet<ts.Node>,
    private readonly sends: ReadonlySet<ts.Node>,
  ) {
    this.text = new MagicString(file.text);
    let name = "$compiled";
    while (file.text.includes(name)) name += "$";
    this.runtime = name;
  }

  /** @param isUnchecked Tests for the parts that the allow-list has skipped, which may have any syntax. */
  instrument(code: ts.Node, isUnchecked: (node: ts.Node) => boolean): void {
    visitEvaluated(code, (node) => {
      if (isUnchecked(node) || this.visited.has(node)) return false;
      this.visited.add(node);
      if (ts.isObjectLiteralExpression(node)) this.expandSpread(node);
      else if (ts.isCallExpression(node)) this.logCall(node);
      else if (runsAfterThrow(node)) this.text.appendLeft(node.getStart() + 1, ` ${this.runtime}.rethrow();`);
      else if (ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node)) this.logWrite(node);
      return true;
    });
  }

  /** Wraps a call of `pure` whose function is not compiled. Call it after {@link instrument}. */
  guard(call: ts.CallExpression): void {
    this.wrap(call, "unchecked");
  }

  /** Calls a function of the runtime with a class, directly after its declaration. */
  mark(
    node: ts.ClassDeclaration,
    marker: "markComponent" | "markHelper" | "watchClass",
    ...rest: readonly unknown[]
  ): void {
    const values = [node.name?.text, ...rest.map((value) => JSON.stringify(value))];
    this.text.appendLeft(node.end, ` ${this.runtime}.${marker}(${values.join(", ")});`);
  }

  /** Declares the runtime and the variables. They are hoisted, so a cycle of modules may call a function early. */
  finish(): void {
    const variables = this.variables.size === 0 ? "" : ` var ${[...this.variables].join(", ")};`;
    const start = ts.getShebang(this.file.text) === undefined ? 0 : this.file.text.indexOf("\n") + 1;
    this.text.prependLeft(start, `import * as ${this.runtime} from "${COMPILED_CODE}";${variables} `);
  }

  private wrap(node: ts.Node, wrapper: "unchecked" | "role" | "reference"): void {
    this.text.appendRight(node.getStart(), ` ${this.runtime}.${wrapper}(`);
    this.text.prependLeft(node.end, ")");
  }

  /** `a.b += c` becomes `property(a, "b").value += c`, and `delete a[b]` becomes `removeProperty(a, b)`. */
  private logWrite(node: Access): void {
    if (!isWritten(node)) return;
    const holder = this.holderOf(node);
    if (holder === "role") this.wrap(node.expression, "role");
    if (holder !== "other") return;
    const { parent } = outermost(node);
    const isDeletion = ts.isDeleteExpression(parent);
    if (isDeletion)
      this.text.update(parent.getStart(), parent.getStart() + "delete".length, `${this.runtime}.identity(`);
    if (isDeletion) this.text.prependLeft(parent.end, ")");
    this.text.appendRight(node.getStart(), ` ${this.runtime}.${isDeletion ? "removeProperty" : "property"}(`);
    const close = isDeletion ? ")" : ").value";
    if (ts.isPropertyAccessExpression(node)) {
      this.text.update(node.expression.end, node.end, `, ${JSON.stringify(node.name.text)}${close}`);
    } else {
      this.text.update(node.expression.end, node.argumentExpression.pos, ", (");
      this.text.update(node.argumentExpression.end, node.end, `)${close}`);
    }
  }

  /** Classifies the object of a write. A role's fields log themselves, and no rollback concerns an error under construction. */
  private holderOf({ expression }: Access): "role" | "new error" | "other" {
    if (expression.kind !== ts.SyntaxKind.ThisKeyword) return "other";
    const member = thisOwnerOf(expression);
    if (member === undefined || !ts.isClassElement(member) || !ts.isClassDeclaration(member.parent)) return "other";
    if ((ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Static) !== 0) return "other";
    const isDirect = ts.findAncestor(expression, ts.isFunctionLike) === member;
    if (this.hosted.has(member.parent)) return "role";
    return isDirect && ts.isConstructorDeclaration(member) && this.errors.has(member.parent) ? "new error" : "other";
  }

  /** `a.set(b, c)` becomes `collection(a).set(b, c)`. */
  private logCall(call: ts.CallExpression): void {
    const callee = skipWrappers(call.expression);
    if (!ts.isPropertyAccessExpression(callee)) return;
    const receiver = callee.expression;
    if (this.sends.has(call)) return this.wrap(receiver, "reference");
    if (!MUTATORS.has(callee.name.text)) return;
    if (receiver.kind === ts.SyntaxKind.SuperKeyword) return;
    const optional =
      ts.isOptionalChain(callee) && callee.questionDotToken === undefined ? lastOptional(receiver) : undefined;
    if (optional !== undefined) this.unchain(optional, call);
    this.text.appendRight(optional?.questionDotToken.getStart() ?? receiver.getStart(), ` ${this.runtime}.collection(`);
    this.text.prependLeft(receiver.end, ")");
  }

  /**
   * Rewrites `a?.b.c()` as `(t = a) == null ? undefined : t.b.c()`, so that `t.b` can be wrapped. Nothing runs between the
   * assignment and the use of `t`, so one variable serves the whole module.
   */
  private unchain(link: OptionalLink, within: ts.Node): void {
    if (this.unchained.has(link)) return;
    this.unchained.add(link);
    // A later `?.` of the chain may skip its own part, and may have been rewritten already.
    let end = within;
    while (continuesChain(end.parent, end)) end = end.parent;
    const held = this.variable("Held");
    const token = link.questionDotToken;
    this.text.appendRight(link.getStart(), ` ${this.runtime}.identity((${held} = `);
    this.text.prependLeft(token.getStart(), `) === undefined || ${held} === null ? undefined : `);
    this.text.update(token.getStart(), token.end, ts.isPropertyAccessExpression(link) ? `${held}.` : held);
    this.text.prependLeft(end.end, ")");
  }

  /** `{ ...a, b: c }` becomes `(site.fill(site.copy(a), { b: c }))`. Without the parentheses, a `new` would apply to `fill`. */
  private expandSpread(node: ts.ObjectLiteralExpression): void {
    const [spread, ...added] = node.properties;
    const names = added.flatMap((one) =>
      (ts.isPropertyAssignment(one) || ts.isShorthandPropertyAssignment(one)) && ts.isIdentifier(one.name)
        ? [one.name.text]
        : [],
    );
    const [first] = added;
    if (spread === undefined || !ts.isSpreadAssignment(spread) || first === undefined || isWritten(node)) return;
    if (new Set(names).size !== added.length || names.some((name) => name in Object.prototype)) return;
    const site = this.variable(`Spread${String(this.variables.size)}`);
    const create = `(${site} ??= ${this.runtime}.spreadSite(${JSON.stringify(names)}))`;
    this.text.update(node.getStart(), spread.expression.pos, `(${create}.fill(${site}.copy(`);
    this.text.update(spread.end, first.pos, "), {");
    this.text.prependLeft(node.end, "))");
  }

  private variable(suffix: string): string {
    this.variables.add(this.runtime + suffix);
    return this.runtime + suffix;
  }
}

/** Tests for the block of a `catch` or a `finally`. */
function runsAfterThrow(node: ts.Node): boolean {
  const { parent } = node;
  return ts.isBlock(node) && (ts.isCatchClause(parent) || (ts.isTryStatement(parent) && parent.finallyBlock === node));
}

/** Tests whether `parent` is skipped with `node`, without a `?.` of its own. */
function continuesChain(parent: ts.Node, node: ts.Node): boolean {
  if (!ts.isOptionalChain(parent) || parent.expression !== node) return false;
  return ts.isNonNullExpression(parent) || parent.questionDotToken === undefined || ts.isCallExpression(parent);
}
