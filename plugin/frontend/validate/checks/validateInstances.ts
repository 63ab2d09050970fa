import { Node, ts, type ClassDeclaration, type PropertyDeclaration } from "ts-morph";
import type { Fix } from "../../../diagnostics/diagnostic.ts";
import { decoratorEffectOf } from "../../read/decoratedClasses.ts";
import { everyFieldDeclaration } from "../../read/readFields.ts";
import { injectedTimers } from "../../read/injectedClasses.ts";
import { listedClasses } from "../../read/listedClasses.ts";
import { durableObjects } from "../../read/durableObjects.ts";
import { lineageOf } from "../../syntax/lineage.ts";
import { decoratorOf, rivenDecorators } from "../../syntax/riven/decoratorOf.ts";
import { spanBetween } from "../../syntax/source/spanOf.ts";
import type { Check, LanguageCheck } from "../check.ts";
import type { RoleCode } from "../../read/roleCode.ts";

/**
 * Checks the instances and closures that a role's state really holds, whatever its types say (RVN120, RVN180 to
 * RVN182, RVN184, RVN187).
 */
export const validateInstances: LanguageCheck = (check) => {
  for (const code of check.roles) {
    const analysed = check.analysis.role(code.role.node);
    if (analysed === undefined) continue;
    const held = new Set(analysed.classes.map(({ name }) => name));
    for (const name of held) {
      const owner = check.analysis.classNamed(name);
      for (const node of owner === undefined ? [] : lineageOf(owner).classes) checkIgnoredDecorators(node, check);
    }
    checkDurableClasses(code, check);
    checkInjection(code, check);
    for (const span of analysed.closuresWithState)
      check.report("RVN180", "this function keeps state in a captured variable", span);
    // A listener of `this.events` makes every field unknown, but no function can keep a part of a durable number.
    const isShareable =
      analysed.closuresWithDurableState.length > 0 && durableObjects(check.open, code.role.node).length > 0;
    for (const span of isShareable ? analysed.closuresWithDurableState : [])
      check.report("RVN188", "this stored function may keep a part of a durable field", span);
    for (const span of analysed.timersWithDurableState) {
      check.report("RVN188", "this timer may reach durable state without passing the role", span, {
        label: "its writes would bypass the log, and it would not see the recovered state",
        help: "start it in the role, and reach each field through the role's `this`, as in `setInterval(() => this.store.sweep(), period)`.",
      });
    }
    for (const span of analysed.callsWithDurableState) {
      check.report("RVN188", "this asynchronous code starts before the durable state is recovered", span, {
        label: "a write through one of its locals could bypass the log",
        help: "start it in an `@OnStart()` method of the role, and also in an `@OnRecover()` method.",
      });
    }
    for (const span of new Set(analysed.comparedConstants))
      check.report("RVN184", "this compares a part of the state with a constant by identity", span);
  }
};

/** The runtime reads the decorators of a role's own fields only. */
function checkIgnoredDecorators(owner: ClassDeclaration, { report }: Check): void {
  for (const field of owner.getProperties()) {
    for (const { name, node } of rivenDecorators(field)) {
      report("RVN120", `\`@${name}\` has no effect outside a role`, node, {
        label: `\`${field.getName()}\` belongs to a class in the state of a role`,
        scenario:
          name === "Durable"
            ? [`a restart would lose \`${field.getName()}\`, unless the role's own field is durable.`]
            : [],
        help:
          name === "Durable"
            ? "put `@Durable()` on the field of the role that holds this instance. To store only a part, keep that part in a durable field of the role, and pass it to each method."
            : "move the field to the role.",
      });
    }
  }
}

function checkDurableClasses({ role }: RoleCode, { analysis, checker, report, open }: Check): void {
  for (const field of everyFieldDeclaration(role.node).filter(Node.isPropertyDeclaration)) {
    const decorator = decoratorOf(field, "Durable")?.node;
    if (decorator === undefined) continue;
    const [options] = decorator.getArguments();
    const held = analysis.role(role.node)?.classes.filter((stored) => stored.field === field.getName()) ?? [];
    const listed = listedClasses(field, checker);
    const other = analysis.role(role.node)?.initialAliases.get(field.getName());
    if (other !== undefined) {
      report("RVN187", `\`${field.getName()}\` may share an initial object with \`${other}\``, field.getNameNode(), {
        scenario: [
          "a restart would separate the two and lose writes, so the node refuses to start, or a function that has captured the object fails.",
        ],
      });
    }
    const known = [...listed, ...held.filter(({ isInitial }) => isInitial).map(({ name }) => name)];
    // A restored record would show what the instance hides, and no send could refuse it.
    const mayHide = (name: string): boolean => {
      const node = analysis.classNamed(name);
      const classes = node === undefined ? [] : lineageOf(node).classes;
      return classes.some(({ compilerNode }) => decoratorEffectOf(compilerNode, checker) === "hiding");
    };
    const needed = held.filter(({ name, isData }) => !isData || mayHide(name)).map(({ name }) => name);
    const missing = [...new Set(needed)].filter((name) => !known.includes(name));
    if (missing.length === 0) continue;
    const end = decorator.getEnd() - 1;
    const newText = `{ classes: () => [${missing.join(", ")}] }`;
    const edits = [{ span: spanBetween(field.getSourceFile(), end, end, open.root), newText }];
    const isImported = (name: string): boolean => {
      const symbol = checker.resolveName(name, field.compilerNode, ts.SymbolFlags.Value, false);
      return symbol?.declarations?.every((declaration) => !ts.isTypeOnlyImportDeclaration(declaration)) === true;
    };
    const areImported = missing.every(isImported);
    const fixes: Fix[] = options === undefined && areImported ? [{ title: "List the classes", edits }] : [];
    const names = missing.map((name) => `\`${name}\``).join(", ");
    report("RVN181", `recovery cannot find the class of ${names} in \`${field.getName()}\``, decorator, {
      help: `${areImported ? "" : "import the classes as values, and "}${options === undefined ? `write \`@Durable(${newText})\`` : `add ${names} to \`classes\``}.`,
      fixes,
    });
  }
}

/**
 * Each node, partition and incarnation gets a copy of an argument, and an arrow member or a timer would still change
 * the original.
 */
function checkInjection({ classes, role }: RoleCode, { report, open }: Check): void {
  const [constructor] = classes.flatMap((node) => node.getConstructors());
  const timers = injectedTimers(open, role.node);
  const unavoidable = timers.filter(
    ({ class: name, choices }) =>
      choices[0] === name && choices.every((choice) => timers.some((timer) => timer.class === choice)),
  );
  for (const timer of unavoidable) {
    const at = constructor?.getParameter(timer.parameter) ?? constructor ?? role.node;
    report("RVN182", `the argument \`${timer.parameter}\` cannot be copied for each node`, at, {
      label: `the constructor of \`${timer.class}\` starts a timer`,
      related: [{ message: "this timer would keep using the original", at: timer.span }],
      help: `create the \`${timer.class}\` in the role, for example as the parameter's default, and pass only its settings.`,
    });
  }
  for (const parameter of constructor?.getParameters().filter((declared) => !declared.isOptional()) ?? []) {
    const owner = parameter.getType().getSymbol()?.getDeclarations().find(Node.isClassDeclaration);
    const arrow = owner && arrowMemberOf(owner);
    if (arrow === undefined) continue;
    report("RVN182", `the argument \`${parameter.getName()}\` cannot be copied for each node`, parameter, {
      related: [{ message: "this function would keep using the original", at: arrow.getNameNode() }],
    });
  }
}

function arrowMemberOf(owner: ClassDeclaration): PropertyDeclaration | undefined {
  return lineageOf(owner)
    .classes.flatMap((node) => node.getProperties())
    .find((field) => !field.isStatic() && Node.isArrowFunction(field.getInitializer()));
}
