/**
 * Analyses the generated classes like roles, and checks that each fits its proof: a component accesses only the state
 * that its share of the original handlers accessed, and each method sends the messages of its share and its forwards.
 * No method changes what a forward has carried.
 */
import { posix } from "node:path";
import type { ClassDeclaration } from "ts-morph";
import type { OpenProject } from "../frontend/project/project.ts";
import { analyseClasses, type Subject } from "../frontend/read/analyseRoles.ts";
import { handlerMethods } from "../frontend/read/readHandlers.ts";
import { instanceMethods, lineageOf } from "../frontend/syntax/lineage.ts";
import { analysedRoles } from "../frontend/syntax/riven/roleDeclarations.ts";
import type { Component, RewrittenRole } from "../model/component.ts";
import type { Effect, HandlerBody } from "../model/effect.ts";
import type { Role } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import { spanOf } from "../frontend/syntax/source/spanOf.ts";
import type { OutputClass } from "./outputClasses.ts";
import { fieldsOf, workOf, type HandlerWork } from "../analysis/slicing/work.ts";
import { isStatic } from "./source/exposure.ts";

export interface GeneratedClass {
  readonly output: OutputClass;
  readonly role: Role;
  readonly rewritten: RewrittenRole;
  readonly component: Component;
}

export interface SummaryMismatch {
  /** The generated file. */
  readonly path: string;
  readonly message: string;
  /** In the generated file, or in code that it imports. */
  readonly span: Span;
}

/** @param open The project, including the generated files. */
export function checkSummaries(open: OpenProject, classes: readonly GeneratedClass[]): readonly SummaryMismatch[] {
  const subjects = classes.flatMap((generated): readonly (Subject & { generated: GeneratedClass })[] => {
    const { output, role, component } = generated;
    const node = open.fileAt(posix.join(open.root, output.path))?.getClass(output.name);
    if (node === undefined) throw new Error(`${output.path} has no class ${output.name}.`);
    if (isCopy(node, generated, open)) return [];
    const forwards = [...new Set(component.forwards.map(({ name }) => name))]
      .flatMap((name) => instanceMethods(node).get(name) ?? [])
      .map((method) => ({ method, trigger: { kind: "message", fifo: false } as const }));
    const methods = [...handlerMethods({ node, external: false }, open.root), ...forwards];
    const state = role.fields.filter(({ is }) => is.kind === "state").map(({ name }) => name);
    const precision = role.isSummary ? "summary" : "precise";
    const { omitted, emits, takesHandles } = role;
    const assumptions = { omitted, emits, takesHandles, isolated: role.isolated?.fields };
    return [
      { name: output.name, node, methods, state, variants: component.handlers, precision, ...assumptions, generated },
    ];
  });
  if (subjects.length === 0) return [];
  const analysis = analyseClasses(open, subjects, { areComponents: true });
  return subjects.flatMap(({ node, generated: { output, role, rewritten, component } }) => {
    const work = workOf(role, rewritten, component);
    const found = analysis.role(node)?.handlers ?? new Map<string, never>();
    const changed = analysis.role(node)?.changedPayloads ?? [];
    const at = spanOf(node.getNameNode() ?? node, open.root);
    const owned = new Set(work.flatMap(({ fields, sinks }) => [...fields, ...sinks]));
    const extra = [...found.keys()].filter((name) => !work.some((expected) => expected.name === name));
    return [
      ...extra.map((name) => ({ message: `\`${name}\` is a handler of another component`, span: at })),
      ...component.forwards
        .filter(({ name, callers }) => callers === undefined && changed.includes(name))
        .map(({ name }) => ({ message: `code changes an object of \`${name}\`, which is a frozen copy`, span: at })),
      ...work.flatMap((expected) => {
        const body = found.get(expected.name);
        if (body === undefined) return [{ message: `the handler \`${expected.name}\` is missing`, span: at }];
        return expected.isUnderstood ? compare(expected, body, owned, at) : [];
      }),
    ].map((mismatch) => ({ ...mismatch, path: output.path }));
  });
}

/**
 * Tests whether a component is its whole role, with the original text of every instance member. `checkNames` has shown
 * that its names keep their meanings, so an analysis would only repeat that of the role.
 */
function isCopy(node: ClassDeclaration, { role, rewritten }: GeneratedClass, open: OpenProject): boolean {
  const original = analysedRoles(open).find(({ name }) => name === role.name)?.node;
  return rewritten.components.length === 1 && original !== undefined && membersOf(node) === membersOf(original);
}

function membersOf(node: ClassDeclaration): string {
  const textsIn = ({ compilerNode }: ClassDeclaration): readonly string[] =>
    compilerNode.members.filter((member) => !isStatic(member)).map((member) => member.getText());
  return JSON.stringify(lineageOf(node).classes.map(textsIn));
}

function compare(
  work: HandlerWork,
  { effects, reads, opaque }: Pick<HandlerBody, "effects" | "reads" | "opaque">,
  owned: ReadonlySet<string>,
  at: Span,
): readonly Omit<SummaryMismatch, "path">[] {
  const subject = `\`${work.name}\``;
  const accesses = [
    ...effects.map((effect) => ({ fields: fieldsOf([effect], []), span: effect.span })),
    ...reads.map((read) => ({ fields: fieldsOf([], [read]), span: read.span })),
  ];
  const expected = new Set([...work.effects.flatMap(outputOf), ...work.forwards.map(({ name }) => name)]);
  const actual = new Set(effects.flatMap(outputOf));
  return [
    ...accesses.flatMap(({ fields, span }) =>
      [...fields]
        .filter((field) => !owned.has(field))
        .map((field) => ({ message: `${subject} accesses \`${field}\`, which its component does not own`, span })),
    ),
    ...effects.flatMap((effect) =>
      outputOf(effect)
        .filter((name) => !expected.has(name))
        .map((name) => ({
          message: `${subject} sends \`${name}\`, which its proof does not allow`,
          span: effect.span,
        })),
    ),
    // The type of a forward may say less about a value than the analysis knew, and then hides a part of the method.
    ...(opaque.length === 0 ? [...expected] : [])
      .filter((name) => !actual.has(name))
      .map((name) => ({ message: `${subject} no longer sends \`${name}\``, span: at })),
  ];
}

/** Names the message or the journal of an effect. */
function outputOf(effect: Effect): readonly string[] {
  if (effect.kind === "send") return [effect.message];
  return effect.kind === "append" ? [effect.journal] : [];
}
