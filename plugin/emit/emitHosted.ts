/** Prints `RewrittenSystem.hosted`: for the application in `service.ts`, and for the threads in `hosted.ts`. */
import type { HostedLinks } from "../../decorators/plainService.ts";
import { relativePath } from "../frontend/syntax/source/relativePath.ts";
import type { ModuleExport } from "../model/plainVerdict.ts";
import type { Protocol } from "../model/protocol.ts";
import type { EmittedComponent } from "./component/emitComponent.ts";
import { localNameOf, printClass } from "./emitPlain.ts";
import type { FoundLinks, FoundSink } from "./hostedLinks.ts";
import { filesOf, outputExtension } from "./outputClasses.ts";
import { LINE_WIDTH, printHeader, type EmittedFile } from "./text/emittedFile.ts";
import { Expression, printJson } from "./text/json.ts";
import { printTableKey } from "./text/names.ts";
import { ValueImports, type ImportContext } from "./valueImports.ts";

export interface HostedContent {
  readonly services: readonly FoundLinks[];
  /** The absolute path of the project's root. */
  readonly root: string;
}

export function emitHosted(
  protocol: Protocol,
  content: HostedContent,
  components: readonly EmittedComponent[],
  context: ImportContext,
): EmittedFile {
  const imports = new ValueImports("hosted", "RewrittenSystem", context);
  const table = printHosted(content, imports, components, "");
  const header = printHeader(filesOf(protocol), [
    ["The sinks and the error classes that the threads of a service share with its application."],
  ]);
  return {
    path: `${context.folder}/hosted${outputExtension(protocol)}`,
    text: `${header}${imports.print()}\nexport const hosted: NonNullable<RewrittenSystem["hosted"]> = ${table};\n`,
  };
}

export function printHosted(
  { services, root }: HostedContent,
  imports: ValueImports,
  components: readonly EmittedComponent[],
  indent: string,
): string {
  const refer = (value: ModuleExport, preferred = localNameOf(value)): string =>
    value.package === undefined
      ? imports.add(relativePath(root, value.path ?? ""), value.name, preferred)
      : imports.addFromPackage(value.package, value.name, preferred);
  const link = ({ root: symbol, members, value, beside, ...place }: FoundSink): HostedLinks["sinks"][number] => {
    const copies = components.flatMap(({ output, copyOf }) => {
      const copy = symbol && copyOf(symbol);
      if (copy === undefined) return [];
      const anchor = new Expression(imports.add(output.path, output.name));
      return [{ name: [copy, ...members].join("."), file: output.path, beside: anchor }];
    });
    // Brackets also reach a private static field.
    const path = members.map((member) => `[${JSON.stringify(member)}]`).join("");
    return {
      ...place,
      ...(value && { value: new Expression(refer(value) + path) }),
      ...(beside && { beside: new Expression(refer(beside)) }),
      ...(copies.length > 0 && { copies }),
    };
  };
  const entries = services.map(({ service, sinks, classes, ...facts }) => [
    service,
    { sinks: sinks.map(link), classes: classes.map((value) => printClass(value, refer)), ...facts },
  ]);
  return printJson(Object.fromEntries(entries), indent, LINE_WIDTH / 2, printTableKey);
}
