/**
 * Compiles roles and components so that they log their own writes, and need no views of their state. A class that has
 * any construct outside the allow-list keeps the membrane. See docs/internals/compiled-code.md.
 */
import { posix } from "node:path";
import {
  decodedMappings,
  encodedMappings,
  presortedDecodedMap,
  TraceMap,
  traceSegment,
} from "@jridgewell/trace-mapping";
import type { SourceMapSegment } from "@jridgewell/trace-mapping";
import { ts } from "ts-morph";
import { isInitialTimer } from "../../../decorators/schema.ts";
import { isByPath, listLoads, modulesBehind } from "../../frontend/project/loads.ts";
import { modulesReached, type ModuleReference } from "../../frontend/project/modulesReached.ts";
import type { OpenProject } from "../../frontend/project/project.ts";
import { withTexts } from "../../frontend/project/withTexts.ts";
import { printReason } from "../../model/reason.ts";
import type { Rewrite } from "../../model/component.ts";
import type { Protocol, Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { outputClasses } from "../outputClasses.ts";
import { Sources } from "../source/sources.ts";
import type { EmittedFile } from "../text/emittedFile.ts";
import { isRelative } from "../text/specifiers.ts";
import { Instrumenter } from "./instrument.ts";
import { payloadReads } from "./payloadReads.ts";
import { isRivenCall, Uncompilable, type Program } from "./program.ts";
import { reachCode, type ReachedCode } from "./reachCode.ts";

/** A module that the compiled code depends on. */
export interface CompiledModule {
  /** Absolute. */
  readonly path: string;
  /** The text that was compiled. */
  readonly source: string;
  /** True for a component that `riven build` writes. No other module depends on it. */
  readonly isGenerated: boolean;
  /** The TypeScript that replaces the source, with an inline source map. Absent if the module needs no change. */
  readonly text?: string;
  /** The other compiled modules that it loads, directly or not. */
  readonly needs?: readonly string[];
}

export interface CompiledClass {
  readonly role: string;
  /** Absent for the role's own class. */
  readonly component?: string;
  /** Present if the class keeps the membrane. `what` is a noun phrase. */
  readonly blocker?: Blocker;
}

interface Blocker {
  readonly what: string;
  readonly span: Span;
}

export interface HotPath {
  readonly modules: readonly CompiledModule[];
  readonly classes: readonly CompiledClass[];
}

/** A protocol without errors, and the files that were emitted for it into `folder`, which is relative to the root. */
export interface Emitted {
  readonly protocol: Protocol;
  readonly rewrite: Rewrite;
  readonly files: readonly EmittedFile[];
  readonly folder: string;
}

export function compileHotPath(open: OpenProject, { protocol, rewrite, files, folder }: Emitted): HotPath {
  const textOf = (path: string): string | undefined => files.find((file) => file.path === path)?.text;
  const outputs = outputClasses(protocol, rewrite, folder).filter(({ path }) => textOf(path) !== undefined);
  const generated = new Map(outputs.map(({ path }) => [posix.join(open.root, path), textOf(path) ?? ""]));
  return withTexts(open, generated, (changed) => {
    const sources = new Sources(changed);
    const roles = protocol.roles.filter(({ external }) => !external);
    const targets = roles.flatMap((role) => [
      { role, node: sources.classOf(role) },
      ...outputs.flatMap(({ role: name, component, name: className, path }) => {
        const { statements } = sources.rangeAt({ ...role.span, file: path }).file;
        const node = statements.filter(ts.isClassDeclaration).find((one) => one.name?.text === className);
        return name === role.name && node !== undefined ? [{ role, component, node }] : [];
      }),
    ]);
    const program = programOf(changed, sources, new Set(targets.map(({ node }) => node)));
    const reached = new Map<ts.ClassDeclaration, ReachedCode>();
    const classes = targets.map(({ role, node, ...component }): CompiledClass => {
      let blocker = findBlocker(role);
      try {
        if (blocker === undefined) reached.set(node, reachCode(node, program));
      } catch (error) {
        if (!(error instanceof Uncompilable)) throw error;
        blocker = { what: error.what, span: sources.spanOf(error.node) };
      }
      return { role: role.name, ...component, ...(blocker && { blocker }) };
    });
    const edited = instrumentAll(reached, program);
    const needed = new Set([
      ...[...reached.keys()].flatMap((node) => program.importedBy(node.getSourceFile())),
      ...edited.keys(),
    ]);
    const modules = [...needed].map((file): CompiledModule => {
      const text = edited.get(file)?.text;
      const map =
        text && mapOf(text.generateMap({ hires: "boundary" }).mappings, file, textOf(`${sources.pathOf(file)}.map`));
      const module = { path: file.fileName, source: file.text, isGenerated: generated.has(file.fileName) };
      if (text === undefined) return module;
      const needs = [...modulesBehind(changed, [{ file }])].flatMap((one) =>
        one !== file && edited.has(one) ? one.fileName : [],
      );
      return { ...module, needs, text: `${text.toString().replace(MAP_COMMENT, "")}\n${map ?? ""}` };
    });
    return { modules, classes };
  });
}

/** The analysis is a second allow-list. It also refuses state that is not data, and changes to a module's state. */
function findBlocker(role: Role): Blocker | undefined {
  const { opaque, handlers, foreignDecorators, omitted, nameSpan } = role;
  const [unknown] = [...opaque, ...handlers.flatMap(({ body }) => body?.opaque ?? [])];
  if (unknown !== undefined) return { what: printReason(unknown.why), span: unknown.span };
  if (omitted !== undefined) return { what: "code that the application may pass to its constructor", span: nameSpan };
  const [continues] = handlers.flatMap(({ body }) => body?.continues ?? []);
  if (continues !== undefined) return { what: "a continuation", span: continues };
  const timer = handlers.find(({ name }) => isInitialTimer(name));
  if (timer !== undefined) return { what: "a timer of the constructor", span: timer.span };
  const [decorator] = foreignDecorators;
  return decorator && { what: "a decorator that is not Riven's", span: decorator };
}

function programOf(open: OpenProject, sources: Sources, hosted: ReadonlySet<ts.ClassDeclaration>): Program {
  const { checker } = sources;
  const roots = [...new Set([...hosted].map((node) => node.getSourceFile().fileName))];
  // A bundler may resolve any other specifier to another file than the compiler does, which would not be compiled.
  const reached = modulesReached(
    { ...open, plan: undefined, sources: roots.flatMap((path) => open.project.getSourceFile(path) ?? []) },
    isRelative,
  );
  const named = modulesBehind(
    open,
    listLoads(open).filter((one) => !isByPath(one)),
  );
  const isOwn = (file: ts.SourceFile): boolean =>
    reached.has(file) && !named.has(file) && /\.m?ts$/.test(file.fileName) && !file.fileName.includes("/node_modules/");
  const fileOf = ({ module }: ModuleReference): readonly ts.SourceFile[] =>
    module.declarations?.filter(ts.isSourceFile) ?? [];
  const riven = new Map(
    [
      ...new Set(
        [...reached.values()].flat().flatMap(({ specifier, module }) => (specifier === "riven" ? [module] : [])),
      ),
    ]
      .flatMap((module) => checker.getExportsOfModule(module))
      .map((symbol) => [sources.target(symbol), symbol.name]),
  );
  return {
    sources,
    hosted,
    isOwn,
    rivenName: (expression) => {
      const symbol = checker.getSymbolAtLocation(expression);
      return symbol && riven.get(sources.target(symbol));
    },
    importedBy: (root) => {
      const files = new Set([root]);
      for (const file of files)
        for (const other of reached.get(file)?.flatMap(fileOf) ?? []) if (reached.has(other)) files.add(other);
      return [...files];
    },
  };
}

function instrumentAll(
  reached: ReadonlyMap<ts.ClassDeclaration, ReachedCode>,
  program: Program,
): ReadonlyMap<ts.SourceFile, Instrumenter> {
  const { hosted } = program;
  const all = <T>(part: (code: ReachedCode) => Iterable<T>): Set<T> =>
    new Set([...reached.values()].flatMap((code) => [...part(code)]));
  const errors = all((code) => code.errors);
  const uses = new Map([...reached.keys()].map((node) => [node, payloadReads(node, program.sources.checker)]));
  const sends = new Set([...uses.values()].flat().flatMap((use) => [...use.sends]));
  const edited = new Map<ts.SourceFile, Instrumenter>();
  const editorOf = (node: ts.Node): Instrumenter => {
    const file = node.getSourceFile();
    const editor = edited.get(file) ?? new Instrumenter(file, hosted, errors, sends);
    edited.set(file, editor);
    return editor;
  };
  for (const node of all(({ code }) => code)) editorOf(node).instrument(node, (one) => isRivenCall(one, program));
  for (const node of all(({ unchecked }) => unchecked)) editorOf(node).guard(node);
  for (const node of all(({ classes }) => classes)) editorOf(node).mark(node, "watchClass");
  for (const node of all(({ helpers }) => helpers)) if (!errors.has(node)) editorOf(node).mark(node, "markHelper");
  for (const [node, handlers] of uses)
    editorOf(node).mark(
      node,
      "markComponent",
      Object.fromEntries(handlers.map(({ handler, reads }) => [handler, reads])),
    );
  for (const editor of edited.values()) editor.finish();
  return edited;
}

const MAP_COMMENT = /^\/\/# sourceMappingURL=.*\s*$(?![^])/m;

/** Prints the inline map of a compiled module. That of a generated component leads on to the author's source. */
function mapOf(mappings: string, file: ts.SourceFile, ofGenerated: string | undefined): string {
  let map = new TraceMap({ version: 3, names: [], sources: [posix.basename(file.fileName)], mappings });
  if (ofGenerated !== undefined) {
    const earlier = new TraceMap(ofGenerated);
    const trace = ([column, , line = 0, from = 0]: SourceMapSegment): SourceMapSegment => {
      const found = traceSegment(earlier, line, from);
      return found === null || found.length === 1 ? [column] : [column, found[1], found[2], found[3]];
    };
    const lines = decodedMappings(map).map((segments) => segments.map(trace));
    map = presortedDecodedMap({ version: 3, names: [], sources: earlier.sources, mappings: lines });
  }
  const json = JSON.stringify({ version: 3, names: [], sources: map.sources, mappings: encodedMappings(map) });
  return `//# sourceMappingURL=data:application/json;base64,${Buffer.from(json).toString("base64")}\n`;
}
