/**
 * Offers the option `isolated` where the entries of a Map stand in the way of a partitioning:
 *
 *     private readonly indexes = new Map<string, MiniSearch>(); // objects of a package
 *     private readonly books = new Map<string, OrderBook>();    // a class whose analysis is opaque, or slow
 *
 * The option is an assumption, so an offer is only text. No fix adds it.
 */
import { Node, ts } from "ts-morph";
import { effort, LARGE_ACTIVATION } from "../core/memory/precision.ts";
import { helpOf, type Diagnostic } from "../diagnostics/diagnostic.ts";
import { isFifo, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { contains, type Span } from "../model/span.ts";
import type { OpenProject } from "./project/project.ts";
import { everyFieldDeclaration } from "./read/readFields.ts";
import { entryTypes, isolatedFields } from "./read/readIsolated.ts";
import { resolveAlias } from "./syntax/declarationOf.ts";
import { isNodeEmitter } from "./syntax/emitters.ts";
import { referencedSymbol } from "./syntax/references.ts";
import { decoratorOf } from "./syntax/riven/decoratorOf.ts";
import { analysedRoles, type DecoratedClass } from "./syntax/riven/roleDeclarations.ts";
import { spanOf } from "./syntax/source/spanOf.ts";
import { visitTree } from "./syntax/walk.ts";
import { opaqueCausesIn } from "./warnOfOpaqueRoles.ts";

/** A volatile Map that could be declared isolated. */
interface Candidate {
  readonly role: DecoratedClass;
  readonly field: string;
  readonly span: Span;
  /** The author's code that Riven would no longer read. */
  readonly code: readonly Span[];
}

/** The diagnostics that stand between code that cannot be analysed and a partitioning. */
const BLOCKERS: ReadonlySet<Diagnostic["code"]> = new Set(["RVN122", "RVN185", "RVN315"]);

/** Large activations take several seconds for this many steps. */
const SLOW_ANALYSIS = 20_000;

/** Begins the help of the first diagnostic about the entries of each Map with the offer. */
export function offerIsolation(
  open: OpenProject,
  { roles }: Protocol,
  plans: readonly RequestedPlan[],
  diagnostics: readonly Diagnostic[],
): readonly Diagnostic[] {
  if (!diagnostics.some(({ code }) => BLOCKERS.has(code))) return diagnostics;
  const isDecoupled = ({ name }: Role): boolean =>
    plans.some(({ role, components }) => role === name && components.some(({ moves }) => moves !== undefined));
  const pending = new Set(roles.filter((role) => !isDecoupled(role)).flatMap((role) => candidatesFor(open, role)));
  return diagnostics.map((diagnostic) => {
    if (!BLOCKERS.has(diagnostic.code)) return diagnostic;
    const spans = [diagnostic, ...diagnostic.related].map(({ span }) => span);
    const candidate = [...pending].find((other) => coversAny(other, spans));
    if (candidate === undefined) return diagnostic;
    pending.delete(candidate);
    return { ...diagnostic, help: `${describeOffer(candidate)} Otherwise, ${helpOf(diagnostic)}` };
  });
}

/** Returns the offers for the entries that make a role opaque. */
export function isolationOffers(open: OpenProject, role: Role): readonly string[] {
  const spans = opaqueCausesIn(role).map(({ span }) => span);
  if (spans.length === 0) return [];
  return candidatesFor(open, role)
    .filter((candidate) => coversAny(candidate, spans))
    .map(
      (candidate) =>
        `Riven cannot analyse the entries of \`${role.name}.${candidate.field}\`: ${describeOffer(candidate)}`,
    );
}

/**
 * Returns a function to call before the analysis of each handler, with a name such as `Exchange.place`. Once the work has
 * become slow, it reports the offers for the entries of the author's own classes, so that the author need not wait for a refusal.
 */
export function watchAnalysis(open: OpenProject, report: (offer: string) => void): (handler: string) => void {
  let before = effort.steps;
  let stepsOfLarge = 0;
  const pending = new Set(analysedRoles(open));
  return (handler) => {
    if (effort.steps - before > LARGE_ACTIVATION) stepsOfLarge += effort.steps - before;
    before = effort.steps;
    if (stepsOfLarge < SLOW_ANALYSIS) return;
    const role = [...pending].find(({ name }) => handler.startsWith(`${name}.`));
    if (role === undefined) return;
    pending.delete(role);
    for (const candidate of candidatesIn(open, role).filter(({ code }) => code.length > 0))
      report(`The analysis of \`${role.name}\` is slow. If its entries are the cause: ${describeOffer(candidate)}`);
  };
}

function describeOffer({ role, field }: Candidate): string {
  const location = role.isService ? "`@Service`" : "the component `main` of the plan";
  return (
    `to partition \`${field}\` without reading the code of its entries, add \`isolated: ["${field}"]\` to ${location}. ` +
    "You then promise that no entry shares mutable state with another or with the role, not even through a variable of a package."
  );
}

function coversAny({ span, code }: Candidate, spans: readonly Span[]): boolean {
  return [span, ...code].some((outer) => spans.some((inner) => contains(outer, inner)));
}

/** A role with a `@Fifo` handler cannot have isolated entries. */
function candidatesFor(open: OpenProject, { name, handlers }: Role): readonly Candidate[] {
  const role = analysedRoles(open).find((declaration) => declaration.name === name);
  return role === undefined || role.external || handlers.some(isFifo) ? [] : candidatesIn(open, role);
}

function candidatesIn(open: OpenProject, role: DecoratedClass): readonly Candidate[] {
  const { checker, root } = open;
  const isolated = isolatedFields(open, role);
  return everyFieldDeclaration(role.node)
    .filter((field) => !isolated.includes(field.getName()))
    .filter((field) => !Node.isPropertyDeclaration(field) || decoratorOf(field, "Durable") === undefined)
    .flatMap((field) => {
      const declarations = entryTypes(field.getType().compilerType, checker).flatMap(
        (type) => type.getSymbol()?.declarations ?? [],
      );
      const classes = declarations.filter(ts.isClassDeclaration).filter(isOfAuthor);
      if (classes.length === 0 && !declarations.some(isOfPackage) && !declarations.some(isNodeEmitter)) return [];
      const code = [...codeReachedFrom(classes, checker)].filter((node) => node !== role.node.compilerNode);
      return [
        { role, field: field.getName(), span: spanOf(field, root), code: code.map((node) => spanOf(node, root)) },
      ];
    });
}

function isOfAuthor(node: ts.Node): boolean {
  return !node.getSourceFile().isDeclarationFile;
}

/** The types of Node and of the language are global or ambient. A socket or a timer is no entry. */
function isOfPackage(node: ts.Node): boolean {
  const isGlobal = ts.findAncestor(node, ({ flags }) => (flags & ts.NodeFlags.GlobalAugmentation) !== 0) !== undefined;
  return !isOfAuthor(node) && ts.isExternalModule(node.getSourceFile()) && !isGlobal;
}

/** Lists some classes, and the author's top-level statements that they name, directly or not. */
function codeReachedFrom(classes: readonly ts.Node[], checker: ts.TypeChecker): ReadonlySet<ts.Node> {
  const reached = new Set(classes);
  const visit = (node: ts.Node): void => {
    if (!ts.isIdentifier(node)) return;
    const declaration = resolveAlias(referencedSymbol(node, checker), checker)?.valueDeclaration;
    const statement = ts.findAncestor(declaration, (inner) => !ts.isSourceFile(inner) && ts.isSourceFile(inner.parent));
    if (statement !== undefined && isOfAuthor(statement)) reached.add(statement);
  };
  for (const statement of reached) visitTree(statement, visit);
  return reached;
}
