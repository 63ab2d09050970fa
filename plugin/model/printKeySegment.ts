import type { KeySegment } from "./component.ts";
import { printApplication, printLiteral, tight, type Printed } from "./printApplication.ts";

/** Spells the leaves of a key expression. Generated code and diagnostics spell them differently. */
export interface KeyWording {
  readonly column: (path: readonly string[]) => string;
  /** Returns the expression that refers to a declaration of a module. */
  readonly declared: (file: string, name: string) => string;
}

const PLAIN: KeyWording = { column: (path) => path.join("."), declared: (_, name) => name };

/** Prints a key segment as a TypeScript expression: `id`, `order.sku`, `from.id`, `hash(value)`. */
export function printKeySegment(segment: KeySegment, wording: KeyWording = PLAIN): string {
  return print(segment, wording).text;
}

function print(segment: KeySegment, wording: KeyWording): Printed {
  switch (segment.kind) {
    case "column":
      return tight(wording.column(segment.path));
    case "sender":
      return tight("from.id");
    case "literal":
      return printLiteral(segment.value);
    case "applied":
      return printApplication(
        segment.op,
        segment.args.map((arg) => print(arg, wording)),
        wording.declared,
      );
  }
}
