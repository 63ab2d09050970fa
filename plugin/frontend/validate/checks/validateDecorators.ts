import { Node, type MethodDeclaration } from "ts-morph";
import type { Literal } from "../../syntax/literalOf.ts";
import { optionOf, rivenDecorators, type RivenDecorator } from "../../syntax/riven/decoratorOf.ts";
import { isRef } from "../../syntax/riven/rivenTypes.ts";
import type { Check, LanguageCheck } from "../check.ts";
import { isMessage, TRIGGERS, type RoleCode } from "../../read/roleCode.ts";

/** Checks the arguments and combinations of Riven's decorators (RVN120). */
export const validateDecorators: LanguageCheck = (check) => {
  for (const code of check.roles) {
    checkArguments(code.role.decorator, check);
    for (const member of code.classes.flatMap((node) => node.getMembers())) {
      if (Node.isMethodDeclaration(member)) checkMethod(member, code, check);
    }
  }
};

function checkMethod(method: MethodDeclaration, code: RoleCode, check: Check): void {
  const decorators = rivenDecorators(method);
  for (const decorator of decorators) checkArguments(decorator, check);
  const [first, second] = decorators.filter(({ name }) => TRIGGERS.has(name));
  if (first !== undefined && second !== undefined) {
    const message = `\`${method.getName()}\` has two triggers, \`@${first.name}\` and \`@${second.name}\``;
    check.report("RVN120", message, second.node, {
      label: "the second trigger",
      help: "keep one trigger per method, and share code through a private method.",
      related: [{ message: "the first trigger", at: first.node }],
    });
  }
  const isExternal = first !== undefined && optionOf(first, "external") === true;
  const sender = isExternal ? method.getParameters().find((parameter) => isRef(parameter.getType())) : undefined;
  if (isExternal && sender !== undefined) {
    check.report("RVN120", `\`${method.getName()}\` has both a sender and the option \`external\``, first.node, {
      help: "remove the option, and name the external role in the type of the sender.",
      related: [{ message: "this type decides which roles may send", at: sender }],
    });
  }
  const invariant = decorators.find(({ name }) => name === "Invariant");
  if (invariant !== undefined && (!method.isStatic() || decorators.length > 1)) {
    const why = method.isStatic() ? `cannot also have \`@${other(decorators)}\`` : "must be static";
    check.report("RVN120", `the invariant \`${method.getName()}\` ${why}`, invariant.node, {
      help: "declare it as a static method whose only decorator is `@Invariant`.",
    });
  }
  const fifo = decorators.find(({ name }) => name === "Fifo");
  const trigger = code.entries.find((entry) => entry.method.getName() === method.getName())?.trigger;
  if (fifo !== undefined && !isMessage(trigger?.name)) {
    check.report("RVN120", `\`${method.getName()}\` has \`@Fifo\` but is not a message handler`, fifo.node, {
      help: "add `@On()`, or remove `@Fifo`.",
    });
  }
}

function other(decorators: readonly RivenDecorator[]): string {
  return decorators.find(({ name }) => name !== "Invariant")?.name ?? "Invariant";
}

function checkArguments(decorator: RivenDecorator, { report }: Check): void {
  if (decorator.computed !== undefined) {
    report("RVN120", `the argument of \`@${decorator.name}\` must be a literal`, decorator.computed, {
      label: "the compiler does not evaluate this",
      help: "replace the expression with its value. A number may also be computed from `const` declarations.",
    });
    return;
  }
  const [first] = decorator.arguments;
  if (decorator.name === "Every" && !isPeriod(first)) {
    report(
      "RVN120",
      "`@Every` needs a positive number of milliseconds",
      decorator.node.getArguments()[0] ?? decorator.node,
      { label: "invalid period", help: "use a finite period greater than zero." },
    );
  }
}

function isPeriod(value: Literal | undefined): boolean {
  return typeof value === "number" && Number.isFinite(value) && value > 0;
}
