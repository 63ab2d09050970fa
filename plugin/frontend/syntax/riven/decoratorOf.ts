import type { Decorator, Expression } from "ts-morph";
import { DECORATORS } from "../../../core/library/decoratorRows.ts";
import { literalOf, type Literal } from "../literalOf.ts";
import { numberOf } from "../numberOf.ts";
import { rivenName } from "./rivenName.ts";

export interface Decorated {
  getDecorators(): Decorator[];
}

/** A use of one of Riven's decorators. */
export interface RivenDecorator {
  /** The name that `riven` exports, regardless of import aliases. */
  readonly name: string;
  readonly node: Decorator;
  readonly arguments: readonly Literal[];
  /** An argument that is neither a literal nor a numeric constant; `arguments` then ends before it. */
  readonly computed: Expression | undefined;
}

/** Lists Riven's decorators on a declaration, ignoring those from other modules. */
export function rivenDecorators(declaration: Decorated): readonly RivenDecorator[] {
  return declaration.getDecorators().flatMap((node) => {
    const call = node.getCallExpression();
    const name = rivenName(call?.getExpression() ?? node.getExpression());
    return name === undefined || !DECORATORS.has(name) ? [] : [{ name, node, ...readArguments(node, name) }];
  });
}

export function decoratorOf(declaration: Decorated, name: string): RivenDecorator | undefined {
  return rivenDecorators(declaration).find((decorator) => decorator.name === name);
}

function readArguments(decorator: Decorator, name: string): Pick<RivenDecorator, "arguments" | "computed"> {
  const values: Literal[] = [];
  for (const argument of decorator.getArguments()) {
    const expression = argument as Expression; // a decorator's arguments are expressions; ts-morph types them as nodes
    // The predictors of a service are code, which the reader of plans examines.
    const result = literalOf(expression, { skipped: name === "Service" ? "ahead" : undefined, numberOf });
    if (result.kind === "computed") return { arguments: values, computed: expression };
    values.push(result.value);
  }
  return { arguments: values, computed: undefined };
}

/** Returns a property of a decorator's options. */
export function optionOf({ arguments: [options] }: RivenDecorator, name: string): Literal | undefined {
  return Object.entries<Literal>(typeof options === "object" ? (options ?? {}) : {}).find(([key]) => key === name)?.[1];
}
