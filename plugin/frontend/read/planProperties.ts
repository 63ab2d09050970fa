import { Node, type Expression } from "ts-morph";
import type { Report } from "../reporter.ts";
import { literalName, literalOf, withoutAssertions } from "../syntax/literalOf.ts";

export interface NamedValue {
  readonly name: string;
  readonly nameNode: Node;
  readonly value: Expression;
}

/** Returns the properties of an object literal. Reports any other expression and returns undefined. */
export function propertiesOf(node: Node, what: string, report: Report): readonly NamedValue[] | undefined {
  const bare = withoutAssertions(node as Expression); // arguments and initialisers are expressions
  if (!Node.isObjectLiteralExpression(bare)) {
    const isLiteral = literalOf(bare).kind === "literal";
    if (isLiteral)
      report("RVN410", `${what} must be an object`, bare, {
        label: "expected an object",
        help: "write an object literal, `{ name: value }`.",
      });
    else report("RVN410", `${what} must be an object literal`, bare);
    return undefined;
  }
  return bare.getProperties().flatMap((property) => {
    const name = Node.isPropertyAssignment(property) ? literalName(property.getNameNode()) : undefined;
    if (!Node.isPropertyAssignment(property) || name === undefined) {
      report("RVN410", "a property in a plan must have the form `name: value`", property);
      return [];
    }
    return [{ name, nameNode: property.getNameNode(), value: property.getInitializerOrThrow() }];
  });
}
