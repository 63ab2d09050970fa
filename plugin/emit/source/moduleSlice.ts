/**
 * Decides which top-level code a component imports and which it copies. It imports what the author exports, and copies
 * the rest, together with the backward slice of module initialisation. The original module is loaded too, so no object
 * that can be changed or compared may be reachable both as a copy and as the original.
 */
import { ts } from "ts-morph";
import type { Identities } from "../../core/declarations.ts";
import { isAssigned, isReference, referencedSymbol, unwrapped } from "../../frontend/syntax/references.ts";
import type { Span } from "../../model/span.ts";
import { EmissionError, roleNotExported } from "../emissionError.ts";
import { findNodes, rangeOf, type Range } from "../text/ranges.ts";
import { isConstant, isInert } from "./exposure.ts";
import { declaresHoisted, isInType, type ItemReference, type ModuleItem, type ModuleGraph } from "./moduleGraph.ts";
import type { ProgramSources } from "./sources.ts";

/** A name that generated code uses. */
export interface UsedName {
  readonly symbol: ts.Symbol;
  readonly asValue: boolean;
  /** Undefined in the printed type of a forward. */
  readonly identifier?: ts.Identifier;
}

export interface ModuleSlice {
  /** Also the local types that moved statements use. */
  readonly copied: ReadonlySet<ModuleItem>;
  /** The uses in the component and in the copied items. */
  readonly uses: readonly UsedName[];
  /** Another module fills an object that the component imports, so the role's module must be loaded first. */
  readonly loadsOriginal: boolean;
}

export interface SliceScope {
  readonly sources: ProgramSources;
  readonly graph: ModuleGraph;
  /** The files of the role and of its base classes, from which code can be copied. */
  readonly files: readonly ts.SourceFile[];
  /** Undefined if the role was not analysed. */
  readonly identities: Identities | undefined;
}

/** Lists the names in ranges of code. */
export function usesIn(ranges: readonly Range[], { checker }: ProgramSources): readonly UsedName[] {
  return findNodes(ranges, ts.isIdentifier).flatMap((identifier) => {
    const symbol = isReference(identifier) ? referencedSymbol(identifier, checker) : undefined;
    return symbol === undefined ? [] : [{ symbol, asValue: !isInType(identifier), identifier }];
  });
}

/**
 * @param localTypes Declarations from inside functions that the component needs at its top level.
 * @throws EmissionError when neither a copy nor an import would behave like the original.
 */
export function sliceModule(
  own: readonly UsedName[],
  localTypes: readonly ModuleItem[],
  scope: SliceScope,
): ModuleSlice {
  const { sources, graph } = scope;
  const copied = new Set<ModuleItem>(localTypes);
  for (;;) {
    const uses = [...own, ...usesIn([...copied].map(rangeOf), sources)];
    const before = copied.size;
    const imported: ItemReference[] = [];
    for (const { symbol, asValue, identifier } of uses) {
      const items = isImport(symbol) ? [] : graph.itemsOf(symbol);
      // A type of this module may share its name with an imported value, and a value with an imported type.
      for (const item of isImport(symbol) ? graph.itemsOf(symbol) : []) if (!asValue || !isType(item)) copied.add(item);
      const [first] = items;
      const isCopied =
        first !== undefined &&
        (items.some((item) => copied.has(item)) ||
          sources.exportName(symbol, first.getSourceFile(), asValue) === undefined);
      if (isCopied && graph.roleClasses.has(first)) {
        const name = (ts.isClassDeclaration(first) ? first.name : undefined) ?? first;
        throw roleNotExported(name.getText(), sources.spanOf(name));
      }
      if (isCopied) for (const item of items) copied.add(item);
      else if (identifier !== undefined) imported.push(...graph.edgesAt(identifier));
    }
    if (copied.size === before) for (const item of missingItems(copied, imported, scope)) copied.add(item);
    if (copied.size > before) continue;
    for (const item of copied) assertConstant(item, scope);
    for (const item of copied) assertNoSink(item, scope);
    return { copied, uses, loadsOriginal: isFilledElsewhere(imported, graph) };
  }
}

function isType(item: ModuleItem): boolean {
  return ts.isTypeAliasDeclaration(item) || ts.isInterfaceDeclaration(item);
}

export function isImport({ flags, declarations = [] }: ts.Symbol): boolean {
  // `import Timeout = NodeJS.Timeout` and `import ws = require("ws")` are copied like any other declaration.
  return (flags & ts.SymbolFlags.Alias) !== 0 && !declarations.some(ts.isImportEqualsDeclaration);
}

/** Lists the items that must be copied because others are. */
function missingItems(
  copied: ReadonlySet<ModuleItem>,
  imported: readonly ItemReference[],
  scope: SliceScope,
): readonly ModuleItem[] {
  const { graph } = scope;
  const exposed = (item: ModuleItem): readonly ModuleItem[] =>
    graph.reach(item).flatMap((edge) => (edge.exposes ? edge.target : []));
  const missing: ModuleItem[] = [];
  const need = (item: ModuleItem, cause: ModuleItem | undefined): void => {
    if (cause === undefined) return;
    const isCopyable =
      scope.files.includes(item.getSourceFile()) && !ts.isClassElement(item) && !graph.roleClasses.has(item);
    if (!isCopyable || copied.has(item)) throw cannotCopy(cause, scope.sources);
    missing.push(item);
  };
  // Initialisation that may change a copied object.
  for (const item of copied) for (const other of graph.changersOf(item)) if (!copied.has(other)) need(other, item);
  // An import through which the component would meet the original of a copy.
  const { compared = [], received = [], isIncomplete = true } = scope.identities ?? {};
  const itemsAt = (spans: readonly Span[]): readonly ModuleItem[] => spans.flatMap((span) => graph.itemAt(span) ?? []);
  const copyBehind = (target: ModuleItem, differs: (item: ModuleItem) => boolean): ModuleItem | undefined => {
    const reached = [...graph.sourcesOf(target)];
    return [
      // Even a primitive differs from its copy if it is drawn. Only code that is not fully analysed can use such a
      // value.
      ...reached.filter((item) => isIncomplete && graph.unanalysed.has(item)),
      ...itemsAt(compared).filter((item) => reached.includes(item)),
      ...reached.flatMap(exposed).filter((item) => isIncomplete || differs(item)),
    ].find((item) => copied.has(item));
  };
  // Private members tell a class from its copy without any comparison.
  const hasClass = (item: ModuleItem): boolean => findNodes([rangeOf(item)], ts.isClassLike).length > 0;
  for (const { target } of imported) need(target, copyBehind(target, hasClass));
  // No copy can replace an argument of the constructor.
  const hasPrivateName = (item: ModuleItem): boolean => findNodes([rangeOf(item)], ts.isPrivateIdentifier).length > 0;
  const [met] = itemsAt(received).flatMap((target) => copyBehind(target, hasPrivateName) ?? []);
  if (met !== undefined) throw cannotCopy(met, scope.sources);
  // A copy would apply its change to an imported object a second time, or read that object in its final state.
  for (const item of [...copied].filter((copy) => !isInert(copy, scope.sources))) {
    const read = graph.readBy(item);
    const isReadBefore = (target: ModuleItem, changer: ModuleItem): boolean =>
      read.has(target) && graph.precedes(item, changer);
    const conflicting = graph.items.filter(
      (target) =>
        graph.changersOf(target).some((changer) => changer === item || isReadBefore(target, changer)) ||
        // A hoisted variable exists before its declaration, which then changes it.
        (isReadBefore(target, target) && declaresHoisted(target)),
    );
    // Imported code would lead to the original of such an object, even if the object is copied.
    for (const involved of new Set([...conflicting, ...read]))
      if (!copied.has(involved) && conflicting.some((target) => graph.sourcesOf(involved).has(target)))
        need(involved, item);
  }
  return missing;
}

function cannotCopy(item: ModuleItem, sources: ProgramSources): EmissionError {
  const name = ts.isVariableDeclaration(item) || ts.isDeclarationStatement(item) ? item.name : undefined;
  const subject = name === undefined ? "this statement" : `\`${name.getText()}\``;
  return new EmissionError(`a component cannot have its own copy of ${subject}`, sources.spanOf(name ?? item), {
    label: "code in another module, or a static member, shares an object with this",
    help: `export ${name === undefined || !ts.isIdentifier(name) ? "the variables that it initialises" : subject}, or move it to a module without a role or a service.`,
  });
}

/** Refuses a variable that a function assigns, because that may happen after initialisation. */
function assertConstant(item: ModuleItem, { sources }: SliceScope): void {
  if (!ts.isVariableDeclaration(item) || isConstant(item)) return;
  const assigned = usesIn([rangeOf(item.getSourceFile())], sources).find(({ symbol, identifier }) => {
    if (identifier === undefined || !isAssigned(identifier)) return false;
    const mayRunLater =
      ts.findAncestor(identifier, (node) => ts.isFunctionLike(node) || ts.isClassLike(node)) !== undefined;
    return mayRunLater && ts.findAncestor(symbol.valueDeclaration, ts.isVariableDeclaration) === item;
  });
  if (assigned === undefined) return;
  const { name } = assigned.symbol;
  throw new EmissionError(`components cannot share the module-level variable \`${name}\``, sources.spanOf(item), {
    label: "each component would have its own variable",
    help: `make \`${name}\` a \`const\`, or a field of the role.`,
  });
}

/** Refuses to create the object behind a sink a second time. A metric, for example, can be registered only once. */
function assertNoSink(item: ModuleItem, { sources }: SliceScope): void {
  if (!ts.isVariableDeclaration(item) || item.initializer === undefined) return;
  const value = unwrapped(item.initializer);
  if (!ts.isCallExpression(value) || sources.libraryName(value.expression) !== "sink") return;
  const name = item.name.getText();
  const symbol = sources.checker.getSymbolAtLocation(item.name);
  // `const audit = log.child(…)` may change `log`, so a copy of the one needs a copy of the other.
  if (symbol !== undefined && sources.exportName(symbol, item.getSourceFile(), true) !== undefined)
    throw new EmissionError(`a component cannot have its own copy of \`${name}\``, sources.spanOf(item.name), {
      label: "each component would create this object again",
      help: `export the top-level constants that use \`${name}\`, or share an object with it.`,
    });
  throw new EmissionError(`the sink \`${name}\` is not exported`, sources.spanOf(item.name), {
    label: "each component would create this object again",
    help: `export \`${name}\`, so that the components import it.`,
  });
}

function isFilledElsewhere(imported: readonly ItemReference[], graph: ModuleGraph): boolean {
  const reached = new Set(imported.flatMap(({ target }) => [...graph.sourcesOf(target)]));
  return [...reached].some((item) =>
    graph.changersOf(item).some((changer) => changer.getSourceFile() !== item.getSourceFile()),
  );
}
