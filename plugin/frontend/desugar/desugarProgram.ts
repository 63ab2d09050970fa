/**
 * Translates strict-mode TypeScript into the IR. The translation is an allow-list: any other construct, and any
 * malformed one, becomes an `opaque` instruction. It works on the compiler's own nodes and asks the checker for
 * symbols; only `termination.ts` asks for types.
 */
import { ts } from "ts-morph";
import { LIBRARY_FILE, type IrFunction, type IrProgram, type Slot } from "../../core/ir/ir.ts";
import { CONTINUATION_MODELS } from "../../core/library/continuationModels.ts";
import { MODELS } from "../../core/library/models.ts";
import { NODE_MODELS } from "../../core/library/nodeLibrary.ts";
import type { Span } from "../../model/span.ts";
import { memoise } from "../../model/term.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { spanOfOffsets } from "../syntax/source/spanOf.ts";
import { Bindings } from "./bindings.ts";
import { Builder, RETURN, type Built, type Unit } from "./builder.ts";
import { constructorCode, defineClass } from "./classes.ts";
import { enterScope, hoistVars, varSlots } from "./declarations.ts";
import { expression } from "./expressions.ts";
import { functionCode, nameOf } from "./functions.ts";
import { Mentions } from "./mentions.ts";
import { evaluationOrder } from "./modules.ts";
import { statement } from "./statements.ts";

export interface Desugared extends IrProgram {
  /** Follows imports. A symbol that is not a variable of the project gets a slot that is never initialised. */
  readonly slotOf: (symbol: ts.Symbol) => Slot;
  readonly classSlot: (node: ts.ClassDeclaration) => Slot;
  /** Returns a function without parameters that evaluates an expression, which may mention only module-level names. */
  readonly expression: (node: ts.Expression) => IrFunction;
  /** Returns the top-level code of a file, which need not be among `modules`. It does not load the file's imports. */
  readonly module: (file: ts.SourceFile) => IrFunction;
  /** Returns the node of a span of this program's instructions and functions, by identity. */
  readonly nodeOf: (span: Span) => ts.Node | undefined;
}

/**
 * Desugars the entries and the project files that they load. If imports form a cycle, a module can call a function of
 * one that has not run yet; `modules` then lists each file twice, first with only its hoisted declarations.
 *
 * @param root The absolute path of the project, to which the files of spans are relative.
 * @param roles The classes of the roles and components.
 * @param emitters The classes through which services with events extend `EventEmitter`. They get its model as a base.
 * @param omitted The fields, and the statements of constructors, that count as absent.
 */
export function desugarProgram(
  program: ts.Program,
  entries: readonly ts.SourceFile[],
  root: string,
  roles: readonly ts.Node[] = [],
  emitters: readonly ts.Node[] = [],
  omitted: readonly ts.Node[] = [],
): Desugared {
  const pathOf = memoise((file: ts.SourceFile) => relativePath(root, file.fileName));
  const bindings = new Bindings(program, pathOf, false);
  const nodes = new Map<Span, ts.Node>();
  const unit = createUnit(bindings, nodes, roles, emitters, omitted);
  const { files, cyclic } = evaluationOrder(program, entries);
  const linked = cyclic ? files : [];
  const module = memoise((file: ts.SourceFile) =>
    topLevel(unit, file, (b) => {
      if (!linked.includes(file)) hoist(b, file);
      for (const node of file.statements) statement(b, node);
    }),
  );
  return {
    modules: [...linked.map((file) => topLevel(unit, file, (b) => hoist(b, file))), ...files.map(module)],
    model,
    module,
    slotOf: memoise((symbol: ts.Symbol) => {
      const binding = bindings.ofSymbol(bindings.checker.getExportSymbolOfSymbol(symbol));
      return binding.kind === "slot" ? binding.slot : { name: symbol.name, mutable: false };
    }),
    classSlot: (node) => bindings.declaredBy(node),
    expression: memoise((node: ts.Expression) => topLevel(unit, node, (b) => b.value(node))),
    nodeOf: (span) => nodes.get(span),
  };
}

function hoist(b: Builder, file: ts.SourceFile): void {
  hoistVars(b, file, varSlots(b, file));
  enterScope(b, file.statements);
}

function topLevel(unit: Unit, node: ts.Node, build: (b: Builder) => Built): IrFunction {
  const b = new Builder(unit);
  const span = unit.span(node);
  const region = b.region(() => build(b));
  return {
    name: span.file,
    span,
    kind: "arrow",
    parameters: [],
    label: RETURN,
    region,
    mentions: unit.mentions.free(node),
  };
}

function createUnit(
  bindings: Bindings,
  nodes: Map<Span, ts.Node>,
  roles: readonly ts.Node[] = [],
  emitters: readonly ts.Node[] = [],
  omitted: readonly ts.Node[] = [],
): Unit {
  const unit: Unit = {
    roles,
    emitters,
    omitted: new Set(omitted),
    bindings,
    mentions: new Mentions(bindings),
    expression,
    defineClass,
    code: memoise((node: Parameters<Unit["code"]>[0]) => {
      if (ts.isDecorator(node)) return topLevel(unit, node, (b) => b.value(node.expression));
      return ts.isClassLike(node) ? constructorCode(unit, node) : functionCode(unit, node);
    }),
    span: memoise((node: ts.Node) => {
      const file = node.getSourceFile();
      const span = spanOfOffsets(file, node.getStart(file), node.end, bindings.pathOf(file));
      nodes.set(span, node);
      return span;
    }),
  };
  return unit;
}

let models: ReadonlyMap<string, () => IrFunction> | undefined;

function model(name: string): IrFunction {
  models ??= parseModels();
  const code = models.get(name);
  if (code === undefined) throw new Error(`The library has no model of ${name}.`);
  return code();
}

function parseModels(): ReadonlyMap<string, () => IrFunction> {
  const fileName = "/models.ts";
  const file = ts.createSourceFile(
    fileName,
    `${MODELS}${CONTINUATION_MODELS}${NODE_MODELS}\nexport {};`,
    ts.ScriptTarget.ES2022,
    true,
  );
  const host: ts.CompilerHost = {
    getSourceFile: (name) => (name === fileName ? file : undefined),
    fileExists: (name) => name === fileName,
    readFile: () => undefined,
    writeFile: () => undefined,
    getDefaultLibFileName: () => "/lib.d.ts",
    getCurrentDirectory: () => "/",
    getCanonicalFileName: (name) => name,
    useCaseSensitiveFileNames: () => true,
    getNewLine: () => "\n",
  };
  const program = ts.createProgram([fileName], { noLib: true, types: [], target: ts.ScriptTarget.ES2022 }, host);
  const unit = createUnit(new Bindings(program, () => LIBRARY_FILE, true), new Map());
  const methods = file.statements
    .flatMap((node) => (ts.isVariableStatement(node) ? node.declarationList.declarations : []))
    .flatMap(({ initializer }) =>
      initializer && ts.isObjectLiteralExpression(initializer) ? initializer.properties : [],
    )
    .filter(ts.isMethodDeclaration);
  return new Map(methods.map((method) => [nameOf(method), () => unit.code(method)]));
}
