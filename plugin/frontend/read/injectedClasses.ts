/**
 * Finds the classes that a role may receive, and the timers that it would lose: a node gets a copy of an argument, and
 * a timer keeps the original.
 */
import { ts, type ClassDeclaration } from "ts-morph";
import { alternativesOf } from "../../../decorators/schemaTests.ts";
import type { Span } from "../../model/span.ts";
import { memoise } from "../../model/term.ts";
import type { OpenProject } from "../project/project.ts";
import { createTypeDescriber } from "../types/describeType.ts";
import { analyseClasses, analyseProject, type ProjectAnalysis } from "./analyseRoles.ts";
import { classesOf } from "./classesOf.ts";

export interface InjectedTimer {
  /** The name of the role's parameter. */
  readonly parameter: string;
  /** The class of the argument, or of a part of it, whose constructor starts the timer. */
  readonly class: string;
  /** The classes of which the argument must be an instance. The list is empty if it may be anything else, or absent. */
  readonly choices: readonly string[];
  readonly span: Span;
}

export function injectedTimers(open: OpenProject, role: ClassDeclaration): readonly InjectedTimer[] {
  return injectedClasses(open, role).flatMap((injected) => {
    const span = timerOf(open, injected.class);
    return span === undefined ? [] : [{ ...injected, span }];
  });
}

/** Lists the program's classes of which an argument of a role may hold an instance. */
function injectedClasses(open: OpenProject, role: ClassDeclaration): readonly Omit<InjectedTimer, "span">[] {
  const { checker } = open;
  const classes = classesOf(open);
  const [constructor] = checker.getTypeOfSymbol(role.getType().compilerType.symbol).getConstructSignatures();
  return (constructor?.parameters ?? []).flatMap((parameter) => {
    const { describe, definitions, types } = createTypeDescriber(checker, classes);
    const [declared, node] = [checker.getTypeOfSymbol(parameter), parameter.valueDeclaration];
    const isOptional = node === undefined || !ts.isParameter(node) || checker.isOptionalParameter(node);
    const alternatives = alternativesOf(describe(declared), definitions());
    // A class without methods is described as a record.
    const own = [...classes].find(([, declaration]) => declaration === declared.getSymbol()?.valueDeclaration)?.[0];
    const names = alternatives.flatMap((alternative) =>
      alternative.kind === "object" ? (alternative.class ?? own ?? []) : [],
    );
    const choices = isOptional || names.length < alternatives.length ? [] : names;
    return types().flatMap((type) => {
      const [name] = [...classes].find(([, declaration]) => declaration === type.getSymbol()?.valueDeclaration) ?? [];
      return name === undefined ? [] : [{ parameter: parameter.name, class: name, choices }];
    });
  });
}

const timersIn = memoise((_: ProjectAnalysis) => new Map<string, Span | undefined>());

/** Runs the constructor of a class as if it were that of a role, and returns its first timer. */
function timerOf(open: OpenProject, name: string): Span | undefined {
  const analysis = analyseProject(open);
  const [known, node] = [timersIn(analysis), analysis.classNamed(name)];
  if (node !== undefined && !known.has(name))
    known.set(name, analyseClasses(open, [{ name, node, methods: [] }]).role(node)?.timers[0]?.span);
  return known.get(name);
}
