/** Resolves names to the variables of frames, to modules and to the library. */
import { ts } from "ts-morph";
import { cached } from "../../../model/lookUp.ts";
import { variableSymbol, projectFile } from "../../desugar/modules.ts";
import { hasModifier, isAccess } from "../../desugar/nodes.ts";
import { specifierAround } from "../../inPlace/foreignNames.ts";
import { isWrapper } from "../../syntax/references.ts";
import { cellOf, createFrame, type Frame, type Values } from "./heap.ts";
import { Library } from "./library.ts";
import type { Operations } from "./operations.ts";

/** The meaning of a name: a declaration of the project, a whole module of it, or a name of the library. */
type Meaning = ts.Node | string | undefined;

/** Returns the function, the static block or the module whose frame holds a variable. */
export function ownerOf(declaration: ts.Node): ts.Node {
  const isOwner = (node: ts.Node): boolean =>
    ts.isFunctionLike(node) || ts.isSourceFile(node) || ts.isClassElement(node);
  return ts.findAncestor(declaration.parent, isOwner) ?? declaration;
}

export class Variables {
  readonly #library: Library;
  readonly #modules = new Map<ts.Node, Frame>();
  readonly #meanings = new Map<ts.Node, Meaning>();

  constructor(
    private readonly heap: Operations,
    private readonly program: ts.Program,
    private readonly isRead: (file: ts.SourceFile) => boolean,
  ) {
    this.#library = new Library(heap);
  }

  /** Returns the frame of a module, which is evaluated once it has been asked for. */
  moduleFrame(file: ts.Node, phase: Frame["phase"] = "load"): Frame {
    return cached(this.#modules, file, () => {
      const frame = createFrame(file, phase, undefined);
      this.heap.pending.add(frame);
      return frame;
    });
  }

  meaningOf(name: ts.Identifier): Meaning {
    if (!this.#meanings.has(name))
      this.#meanings.set(name, this.#resolve(variableSymbol(this.heap.checker, name), name.text));
    return this.#meanings.get(name);
  }

  #resolve(symbol: ts.Symbol | undefined, text: string): Meaning {
    if (text === "undefined") return undefined;
    if (symbol === undefined || (symbol.flags & ts.SymbolFlags.Alias) === 0) {
      const declarations = symbol?.declarations ?? [];
      const declaration =
        declarations.find((declared) => ts.isFunctionDeclaration(declared) && declared.body !== undefined) ??
        symbol?.valueDeclaration;
      const isAmbient = (node: ts.Node): boolean => hasModifier(node, ts.SyntaxKind.DeclareKeyword);
      const isOutside = declaration === undefined || declaration.getSourceFile().isDeclarationFile;
      return isOutside || ts.findAncestor(declaration, isAmbient) !== undefined ? text : declaration;
    }
    const [declaration] = symbol.declarations ?? [];
    const specifier = declaration && specifierAround(declaration);
    const file = specifier && projectFile(this.program, specifier);
    const isOfProject = file !== undefined && this.isRead(file);
    if (declaration === undefined || specifier === undefined || isOfProject) {
      const next = this.heap.checker.getImmediateAliasedSymbol(symbol);
      return next === undefined ? `${text}:` : this.#resolveExport(next);
    }
    const isNamed = ts.isImportSpecifier(declaration) || ts.isExportSpecifier(declaration);
    const member = isNamed ? (declaration.propertyName ?? declaration.name).text : "default";
    return `${specifier.text.replace(/^node:/, "")}:${member === "default" ? "" : `.${member}`}`;
  }

  /** `export * from "a-package"` leaves no alias that would name the package. */
  #resolveExport(symbol: ts.Symbol): Meaning {
    const file = symbol.declarations?.[0]?.getSourceFile();
    const isOfPackage = file === undefined || file.isDeclarationFile || file.fileName.includes("/node_modules/");
    return isOfPackage ? `${symbol.name}:` : this.#resolve(symbol, symbol.name);
  }

  /** Tests whether a write or a call names a variable, as `list.push(x)` and `table.rows[0] = x` do. */
  isPathFrom(write: ts.Node, variable: ts.Node): boolean {
    const start = (node: ts.Node): ts.Node => (isAccess(node) || isWrapper(node) ? start(node.expression) : node);
    const name = start(ts.isCallExpression(write) && isAccess(write.expression) ? write.expression : write);
    return ts.isIdentifier(name) && this.meaningOf(name) === variable;
  }

  read(name: ts.Identifier): Values {
    return this.#valueOf(this.meaningOf(name), name);
  }

  #valueOf(meaning: Meaning, at: ts.Node): Values {
    const { heap } = this;
    if (meaning === undefined) return [];
    if (typeof meaning === "string") {
      if (!meaning.includes(".json:")) return this.#library.lookUp(meaning, at);
      return [cached(this.#json, meaning.replace(/:.*/, ""), () => ({ ...heap.allocate("data", at), phase: "load" }))];
    }
    if (ts.isSourceFile(meaning)) return [this.#namespaceOf(meaning)];
    const frame = this.#frameOf(meaning);
    const values = heap.get(cellOf(frame, meaning));
    if (frame.parent === undefined) heap.record("name", at, values, undefined, meaning);
    else if (frame.phase !== heap.frame.phase) heap.record("capture", at, values, frame.phase, meaning);
    return values;
  }

  readonly #json = new Map<string, Values[number]>();
  readonly #namespaces = new Map<ts.Node, Values[number]>();

  #namespaceOf(file: ts.SourceFile): Values[number] {
    const { checker } = this.heap;
    const member = (name: string | undefined, at: ts.Node): Values => {
      const module = checker.getSymbolAtLocation(file);
      const all = module === undefined ? [] : checker.getExportsOfModule(module);
      const isValue = ({ flags }: ts.Symbol): boolean => (flags & (ts.SymbolFlags.Value | ts.SymbolFlags.Alias)) !== 0;
      const named = all.filter((symbol) => (name ?? symbol.name) === symbol.name && isValue(symbol));
      return named.flatMap((symbol) => this.#valueOf(this.#resolveExport(symbol), at));
    };
    return cached(this.#namespaces, file, () => {
      return { kind: "data", node: file, phase: "load", cells: new Map(), readers: new Set(), member };
    });
  }

  /** Gives a variable its first value. */
  declare(declaration: ts.Node, values: Values): void {
    this.heap.add(cellOf(this.#frameOf(declaration), declaration), values);
  }

  assign(name: ts.Identifier, values: Values): void {
    const meaning = this.meaningOf(name);
    if (typeof meaning !== "object") return this.heap.record("write", name, this.read(name));
    const frame = this.#frameOf(meaning);
    this.heap.add(cellOf(frame, meaning), values);
    if (frame.parent === undefined || frame.phase !== this.heap.frame.phase)
      this.heap.record("assign", name, [], frame.phase, meaning);
  }

  #frameOf(declaration: ts.Node): Frame {
    const owner = ownerOf(declaration);
    for (let frame: Frame | undefined = this.heap.frame; frame !== undefined; frame = frame.parent)
      if (frame.node === owner) return frame;
    return this.moduleFrame(declaration.getSourceFile());
  }
}
