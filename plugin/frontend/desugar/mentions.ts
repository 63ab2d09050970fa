/** Finds the variables that occur in a piece of syntax, whether or not it has a translation. */
import { ts } from "ts-morph";
import type { Slot } from "../../core/ir/ir.ts";
import { DECORATORS } from "../../core/library/decoratorRows.ts";
import { cached } from "../../model/lookUp.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { isScope, type ResolvedName, type Bindings } from "./bindings.ts";
import { baseOf, forEachOperand, isDynamicImport, thisContainer } from "./nodes.ts";

export class Mentions {
  private readonly cache = new Map<ts.Node, readonly Slot[]>();

  constructor(private readonly bindings: Bindings) {}

  /** Lists the variables that occur in a node and are visible outside it. */
  free(node: ts.Node): readonly Slot[] {
    return this.inside(node).filter((slot) => this.bindings.scopeOf(slot) !== node);
  }

  /** Like {@link free}, but includes the variables whose scope is the node itself. */
  inside(node: ts.Node): readonly Slot[] {
    return cached(this.cache, node, () => {
      const found = new Set<Slot>();
      this.collect(node, found);
      return [...found];
    });
  }

  /** Lists the members of the library that occur in a node. */
  libraries(node: ts.Node): readonly string[] {
    const found = new Set<string>();
    const visit = (part: ts.Node): void => {
      const binding =
        ts.isIdentifier(part) || ts.isPropertyAccessExpression(part) ? this.bindings.ofPath(part) : undefined;
      const quoted = this.bindings.quotedGlobal(part);
      if (quoted !== undefined) found.add(quoted);
      else if (binding === undefined) forEachOperand(part, visit);
      else if (binding.kind === "library") found.add(binding.name);
    };
    visit(node);
    return [...found];
  }

  isRivenDecorator({ expression }: ts.Decorator): boolean {
    const binding = this.bindings.ofPath(ts.isCallExpression(expression) ? expression.expression : expression);
    const [module, name = ""] = binding?.kind === "library" ? binding.name.split("#") : [];
    return module === RIVEN && DECORATORS.has(name);
  }

  private collect(node: ts.Node, found: Set<Slot>): void {
    const { bindings } = this;
    const specifier = isDynamicImport(node) ? node.arguments[0] : undefined;
    const module = specifier && ts.isStringLiteralLike(specifier) && bindings.checker.getSymbolAtLocation(specifier);
    if (module) this.add(bindings.ofSymbol(module), found, new Set());
    const binding = ts.isIdentifier(node) || ts.isPropertyAccessExpression(node) ? bindings.ofPath(node) : undefined;
    if (binding !== undefined) {
      this.add(binding, found, new Set());
      if (ts.isIdentifier(node) && binding.kind === "opaque") this.addImplicit(node, found);
    } else if (node.kind === ts.SyntaxKind.ThisKeyword || node.kind === ts.SyntaxKind.SuperKeyword) {
      this.addThis(node, found);
    } else if (ts.isMetaProperty(node)) {
      const target = bindings.targetAt(node);
      if (target !== undefined) found.add(target);
    } else if (!ts.isDecorator(node) || !this.isRivenDecorator(node)) {
      forEachOperand(node, (child) => {
        if (isScope(child) || ts.isStatement(child)) for (const slot of this.free(child)) found.add(slot);
        else this.collect(child, found);
      });
    }
  }

  /** A namespace that is used as a value gives access to all of its members. */
  private add(binding: ResolvedName | undefined, found: Set<Slot>, seen: Set<ts.Symbol>): void {
    if (binding?.kind === "slot" || binding?.kind === "member") found.add(binding.slot);
    if (binding?.kind !== "namespace" || seen.has(binding.symbol)) return;
    seen.add(binding.symbol);
    for (const { name } of this.bindings.checker.getExportsOfModule(binding.symbol)) {
      this.add(this.bindings.exportOf(binding.symbol, name, new Set()), found, seen);
    }
  }

  private addThis(node: ts.Node, found: Set<Slot>): void {
    const self = this.bindings.thisAt(node);
    if (self !== undefined) found.add(self);
    const owner = node.kind === ts.SyntaxKind.ThisKeyword ? undefined : thisContainer(node)?.parent;
    if (owner && ts.isClassLike(owner) && baseOf(owner)) found.add(this.bindings.hidden(owner, "super"));
  }

  /** Adds the variables that `arguments`, `eval` and `import a = b.c` reach without naming them. */
  private addImplicit(name: ts.Identifier, found: Set<Slot>): void {
    const { bindings } = this;
    if (name.text === "arguments" || name.text === "eval") {
      const container = thisContainer(name);
      if (container && ts.isFunctionLike(container)) found.add(bindings.hidden(container, "arguments"));
    }
    if (name.text !== "eval") {
      const symbol = bindings.checker.getSymbolAtLocation(name);
      if (symbol === undefined || (symbol.flags & ts.SymbolFlags.Alias) === 0) return;
      this.add(bindings.ofSymbol(bindings.checker.getAliasedSymbol(symbol)), found, new Set());
      return;
    }
    this.addThis(name, found);
    for (const symbol of bindings.checker.getSymbolsInScope(name, ts.SymbolFlags.Value | ts.SymbolFlags.Alias)) {
      this.add(bindings.ofSymbol(bindings.checker.getExportSymbolOfSymbol(symbol)), found, new Set());
    }
  }
}
