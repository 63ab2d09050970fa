/**
 * Turns each `async` function into a plain one that runs its parameters and its body as a generator, which a host can
 * resume synchronously. `async get({ key }) { … }` becomes
 * `get(_0) { return $riven().__async(this, arguments, function* get$({ key }) { … }, …); }`. Vitest finds the fixtures
 * of a test in this form, which is that of esbuild.
 */
import type { ForOfStatement, Function as FunctionNode, Node } from "@babel/types";
import type { Edits } from "./edits.ts";
import {
  closest,
  endOf,
  inferredName,
  isFunction,
  keyName,
  sharingThis,
  startOf,
  useOf,
  type Path,
  type SyntaxUse,
} from "./syntax.ts";

/**
 * Drives the generator outside a host. Each function has its own copy, so that stack traces show where the callers
 * wait.
 */
const NATIVE_DRIVER =
  "async ($) => { while ($.step()) try { $.value = await $.value; } catch (e) { $.fail(e); } return $.value; }";

/** The prototype of the generator's home object. It forwards to the `super` of the original function. */
const SUPER = "$riven().forward((key) => super[key], (key, value) => { super[key] = value; })";

/** Returns the function that edits one node. */
export function lowerAsync(paths: readonly Path[], edits: Edits, sharesDriver = false): (path: Path) => void {
  const uses = findUses(paths);
  const isLowered = (node: Node): node is FunctionNode => {
    const isAsyncFunction = isFunction(node) && node.async && node.generator !== true;
    return isAsyncFunction && uses.get(node)?.has("native") !== true;
  };
  const isInLoweredArrow = (path: Path): boolean =>
    sharingThis(path).some((node) => node.type === "ArrowFunctionExpression" && isLowered(node));
  const taken = new Set(paths.map(({ node }) => node.type === "Identifier" && node.name));
  const fresh = (name: string): string => (taken.has(name) ? fresh(`${name}_`) : name);
  let cached = 0;

  function lower(path: Path, node: FunctionNode): void {
    const used = uses.get(node) ?? new Set();
    const id = "id" in node ? node.id : undefined;
    const own = "key" in node ? node.key : id;
    const name = own ? keyName(own) : inferredName(path);
    const label = /^[a-z_$][\w$]*$/i.test(name ?? "") ? fresh(`${String(name)}$`) : "";
    const [open, close] = used.has("super")
      ? [`{ __proto__: ${SUPER}, *"${label}"`, ` }["${label}"]`]
      : [`function* ${label}`, ""];
    const isSimple = node.params.every(
      (parameter) => (parameter.type === "AssignmentPattern" ? parameter.left : parameter).type !== "ObjectPattern",
    );
    // V8 creates a hidden class for the objects of each generator function, which costs more than a short call.
    const isCached = !sharesDriver && !used.has("super") && hasFixedScope(path, isSimple);
    const body = isCached ? `($rivenBodies ??= [])[${String(cached++)}] ??= ${open}` : open;
    const self = node.type !== "ArrowFunctionExpression" || used.has("this") || used.has("super") ? "this" : "null";
    // Vitest would take this function's parameters for those of an enclosing test, but for the parentheses.
    const receiver = isSimple ? `(${self})` : self;
    const names = node.params.map((parameter, i) =>
      isSimple && parameter.type === "Identifier" ? parameter.name : fresh(`_${String(i)}`),
    );
    const optional = node.params.findIndex(({ type }) => type === "AssignmentPattern" || type === "RestElement");
    const decorator = "decorators" in node ? node.decorators?.at(-1) : undefined;
    const keyword = edits.find("async", decorator ? endOf(decorator) : startOf(node));

    mark(path, own ? "" : name);
    edits.append(node, `${close}${sharesDriver ? "" : `, ${NATIVE_DRIVER}`}); }`);
    if (node.type !== "ArrowFunctionExpression") {
      const strict = node.body.directives.some(({ value }) => value.value === "use strict") ? '"use strict"; ' : "";
      const counted = names.slice(0, optional < 0 ? undefined : optional).join(", ");
      // A field without a semicolon would continue into a computed key.
      edits.replace(
        keyword,
        keyword + "async".length,
        node.type === "ClassMethod" && node.computed && keyword === node.start ? ";" : "",
      );
      edits.insert(
        edits.find("(", own ? endOf(own) : keyword),
        `(${counted}) { ${strict}return $riven().__async(${receiver}, arguments, ${body}`,
      );
      return;
    }
    const passed = names.map((parameter, i) =>
      node.params[i]?.type === "RestElement" ? `...${parameter}` : parameter,
    );
    const declared = passed.map((parameter, i) =>
      node.params[i]?.type === "AssignmentPattern" ? `${parameter} = void 0` : parameter,
    );
    const kept = used.has("arguments") && !isInLoweredArrow(path) ? "const $rivenArguments = arguments; " : "";
    const last = node.params.at(-1);
    const arrow = edits.find("=>", last ? endOf(last) : keyword);
    const isBare = last !== undefined && edits.find(")", endOf(last), arrow) === arrow;
    const isBlock = node.body.type === "BlockStatement";
    const call = `$riven().__async(${receiver}, [${passed.join(", ")}], ${body}${isBare ? "(" : ""}`;
    edits.replace(keyword, keyword + "async".length, `(${declared.join(", ")}) => { ${kept}return ${call}`);
    edits.replace(arrow, arrow + "=>".length, (isBare ? ")" : "") + (isBlock ? "" : "{ return ("));
    if (!isBlock) edits.append(node, "); }");
  }

  /** Libraries tell an `async` function from one that takes a callback by its prototype. */
  function mark(path: Path, name: string | undefined): void {
    const { node } = path;
    if (node.type === "FunctionDeclaration" && node.id) {
      const block = closest(path, (ancestor) => !ancestor.node.type.startsWith("Export"));
      if (block !== undefined) edits.prependTo(block.node, `$riven().mark(${node.id.name}); `);
    } else if (node.type.endsWith("Expression") && name !== undefined) {
      // The function is no longer where it would get its name.
      const key = JSON.stringify(name);
      if (name === "") edits.wrap(path, "$riven().mark(", ")");
      else edits.wrap(path, `$riven().mark({ ${key}: `, ` }[${key}])`);
    }
  }

  const methodsIn = (members: readonly Node[]): readonly string[] =>
    members.flatMap((member) =>
      isLowered(member) && "key" in member ? (keyName(member.key, member.computed) ?? []) : [],
    );

  return (path) => {
    const { node, parent } = path;
    if (isLowered(node)) lower(path, node);
    else if (node.type === "AwaitExpression" || (node.type === "ForOfStatement" && node.await)) {
      const owner = closest(path, (ancestor) => isFunction(ancestor.node));
      if (owner === undefined || !isLowered(owner.node)) return;
      if (node.type === "ForOfStatement") return lowerLoop(path, node, edits);
      edits.wrap(path, "yield (", ")");
      edits.replace(startOf(node), startOf(node) + "await".length, "");
    } else if (useOf(path) === "arguments" && isInLoweredArrow(path)) {
      const key = parent?.node.type === "ObjectProperty" && parent.node.shorthand ? "arguments: " : "";
      edits.replace(startOf(node), endOf(node), `${key}$rivenArguments`);
    } else if (node.type === "ObjectExpression" || node.type === "ClassBody") {
      const keys = JSON.stringify(methodsIn(node.type === "ClassBody" ? node.body : node.properties));
      if (keys === "[]") return;
      if (node.type === "ObjectExpression") edits.wrap(path, `$riven().markMethods(${keys}, `, ")");
      else edits.insert(startOf(node) + 1, ` static { $riven().markMethods(${keys}, this, this.prototype); }`);
    }
  };
}

/**
 * Tests whether every call of a function sees the same variables around it, so that one generator function serves all
 * calls. That holds for the members of a class, and for a declared function, unless the code around them runs more than
 * once.
 */
function hasFixedScope(path: Path, hasSimpleParameters: boolean): boolean {
  const { node, parent, key } = path;
  const isArrowField = node.type === "ArrowFunctionExpression" && key === "value" && isField(parent?.node);
  if (isArrowField && parent !== undefined) return runsOnce(parent);
  // A function that destructures its argument may be a test, whose fixtures Vitest finds only in the plain form.
  const isDeclared = node.type === "FunctionDeclaration" && hasSimpleParameters;
  const isMethod = node.type === "ClassMethod" || node.type === "ClassPrivateMethod";
  return (isDeclared || isMethod) && runsOnce(path);
}

/** TypeScript wraps a class with standard decorators in an arrow function, which it calls at once. */
export function runsOnce(path: Path): boolean {
  const isCalledAtOnce = ({ node, key }: Path): boolean => node.type === "ArrowFunctionExpression" && key === "callee";
  const repeats = (ancestor: Path): boolean =>
    isFunction(ancestor.node) ? !isCalledAtOnce(ancestor) : isField(ancestor.node) || LOOPS.has(ancestor.node.type);
  return closest(path, repeats) === undefined;
}

const LOOPS = new Set(["ForStatement", "ForInStatement", "ForOfStatement", "WhileStatement", "DoWhileStatement"]);
const FIELDS = new Set(["ClassProperty", "ClassPrivateProperty", "ClassAccessorProperty"]);

function isField(node: Node | undefined): boolean {
  return node !== undefined && FIELDS.has(node.type);
}

/**
 * Turns `for await` into a plain loop over at most one element, which an outer loop repeats. Jumps and labels keep
 * their meaning.
 */
function lowerLoop(path: Path, loop: ForOfStatement, edits: Edits): void {
  let labelled = path;
  while (labelled.parent?.node.type === "LabeledStatement") labelled = labelled.parent;
  const keyword = edits.find("await", startOf(loop));
  edits.insert(startOf(labelled.node), "{ const $rivenLoop = $riven().loop(); try { do { ");
  edits.replace(keyword, keyword + "await".length, "");
  edits.insert(startOf(loop.right), " $rivenLoop.source ? $rivenLoop : $rivenLoop.open((");
  edits.append(loop.right, "))");
  edits.append(
    loop,
    " } while (yield* $rivenLoop.advance()); } catch (e) { $rivenLoop.hasThrown = true; throw e; } finally { yield* $rivenLoop.close(); } }",
  );
}

function findUses(paths: readonly Path[]): ReadonlyMap<Node, ReadonlySet<SyntaxUse>> {
  const uses = new Map<Node, Set<SyntaxUse>>();
  for (const path of paths) {
    const use = useOf(path);
    if (use === undefined) continue;
    for (const owner of sharingThis(path)) uses.set(owner, (uses.get(owner) ?? new Set<SyntaxUse>()).add(use));
  }
  return uses;
}
