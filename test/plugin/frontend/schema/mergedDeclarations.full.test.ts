/** A type may share its name with a namespace or a value, which adds nothing to its instances. */
import { openInMemory } from "../../../support/openInMemory.ts";
import { readProtocol } from "../../../../plugin/frontend/read/readProtocol.ts";
import { deriveSchema } from "../../../../plugin/frontend/schema/deriveSchema.ts";

it.each(["export namespace Doc { export const version = 1; }", "export const Doc = { version: 1 };"])(
  "describes a durable class whose interface is merged with `%s`",
  (companion) => {
    const open = openInMemory({
      "protocol.ts": `import { Durable, On, Role } from "riven";
        export interface Doc { text(): string }
        ${companion}
        export class FullDoc implements Doc { constructor(private content: string) {} text() { return this.content; } }
        @Role() export class Store {
          @Durable({ classes: () => [FullDoc] }) private readonly docs = new Map<string, Doc>();
          @On() open(m: { id: string }): void { this.docs.set(m.id, new FullDoc(m.id)); }
        }`,
    });
    const text = JSON.stringify(deriveSchema(open, readProtocol(open)));
    expect(text).toContain('"class":"FullDoc"');
    expect(text).not.toContain('"opaque"');
  },
);
