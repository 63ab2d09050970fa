import type { DiagnosticEntry } from "../../entry.ts";
import { exampleOf } from "../../examples/example.ts";
import { ts } from "../../examples/ts.ts";

const BRAND = "declare const brand: unique symbol;\n";

/** RVN43x: why a plan that is safe cannot be written out as components. */
export const outputCodes = {
  RVN430: {
    name: "component-does-not-type-check",
    severity: "error",
    group: "plan",
    title: "A component would not type-check.",
    explanation:
      "TypeScript checks every component before it is written, in the project that it will be part of. What it reports here " +
      "is in text that was taken over from the protocol, so the place is the author's own line. Usually a component lacks " +
      "a name that the statement relied on, or a type that is valid in the protocol is not valid in a file of its own.",
    help:
      "Export the types that the handler uses, or write the type of the value out. If the protocol itself type-checks and " +
      "nothing in the message explains the diagnostic, it is a bug in Riven.",
    example: exampleOf({
      plan: `plan(Shop, { main: { by: "article", into: 2 } })`,
      wrong: { protocol: shop(BRAND + "type Colour = string & { readonly [brand]: true };") },
      right: { protocol: shop(BRAND + "export type Colour = string & { readonly [brand]: true };") },
    }),
  },
  RVN431: {
    name: "cannot-be-written",
    severity: "error",
    group: "plan",
    title: "A component cannot be written out.",
    explanation:
      "The step is safe, but the text of the protocol at this place does not lend itself to being cut: Riven edits copies of " +
      "what the author wrote rather than printing code of its own, so that names, comments and layout survive.",
    help: "Write the statement in the plainer form that the message names.",
    example: exampleOf({
      plan: `plan(Door, { main: { by: "name", into: 2 } })`,
      wrong: { protocol: door("abstract class Guest") },
      right: { protocol: door("export abstract class Guest") },
    }),
  },
} as const satisfies { readonly [code: `RVN43${number}`]: DiagnosticEntry };

function shop(declaration: string): string {
  return ts`
    ${declaration}

    @Role()
    export class Shop {
      private readonly sold = new Map<string, number>();
      private readonly painter = peer(() => Painter);

      @On() order(m: { article: string }): void {
        this.sold.set(m.article, (this.sold.get(m.article) ?? 0) + 1);
        this.painter.paint({ colour: "red" as Colour });
      }
    }

    @Role()
    export class Painter {
      @On() paint(_m: { colour: Colour }): void {}
    }
  `;
}

function door(declaration: string): string {
  return ts`
    @Role({ external: true })
    ${declaration} {
      abstract visits(m: { n: number }): void;
    }

    @Role()
    export class Door {
      private readonly visits = new Map<string, number>();

      @On() enter(m: { name: string }, from: Ref<Guest>): void {
        const n = (this.visits.get(m.name) ?? 0) + 1;
        this.visits.set(m.name, n);
        from.visits({ n });
      }
    }
  `;
}
