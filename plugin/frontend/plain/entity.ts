/** Explains a class that is one entity, such as a match or a document, and so has no key. */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import type { ServiceParameters } from "./facts.ts";
import type { ServiceClass } from "./serviceClass.ts";

/**
 * @param cause A place at which the state of the instance is used.
 * @param needsPromise The class uses code that is not read.
 */
export function reportEntity(
  service: ServiceClass,
  parameters: ServiceParameters,
  cause: ts.Node,
  needsPromise: boolean,
): Diagnostic {
  const { role, node, open } = service;
  const wrapper = printWrapper(service, parameters, needsPromise);
  return createDiagnostic(
    "RVN301",
    `\`${role.name}\` is one entity, and has no key by which to divide it`,
    spanOf(node.name ?? node, open.root),
    {
      label: "all calls use the same state",
      related: [{ message: "no key selects this", span: spanOf(cause, open.root) }],
      help: `remove the decorators from \`${role.name}\`, and keep one instance for each key in a service:\n\n${wrapper}`,
    },
  );
}

function printWrapper(
  { role: { name }, methods, open: { checker } }: ServiceClass,
  parameters: ServiceParameters,
  needsPromise: boolean,
): string {
  const lists = [parameters.ofConstructor, ...parameters.ofMethods.values()];
  let key = "key";
  while (lists.flat().some(({ described }) => described.name === key)) key += "_";
  const declare = (list: ServiceParameters["ofConstructor"]): readonly string[] =>
    list.map(
      ({ described, type }) =>
        `${described.name}${described.optional ? "?" : ""}: ${checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation)}`,
    );
  const pass = (list: ServiceParameters["ofConstructor"], prefix = ""): string =>
    list.map(({ described }) => prefix + described.name).join(", ");
  const fields = declare(parameters.ofConstructor).map((parameter) => `private readonly ${parameter}`);
  const forward = (method: string): readonly string[] => {
    const list = parameters.ofMethods.get(method) ?? [];
    return [
      `  @Ask() ${method}(${[`${key}: string`, ...declare(list)].join(", ")}) {`,
      `    return this.#entry(${key}).${method}(${pass(list)});`,
      "  }",
    ];
  };
  return [
    `@Service(${needsPromise ? '{ isolated: ["entries"] }' : ""})`,
    `export class ${name}Service {`,
    `  private readonly entries = new Map<string, ${name}>();`,
    ...(fields.length > 0 ? [`  constructor(${fields.join(", ")}) {}`] : []),
    ...[...methods.keys()].flatMap(forward),
    `  #entry(key: string): ${name} {`,
    `    const entry = this.entries.get(key) ?? new ${name}(${pass(parameters.ofConstructor, "this.")});`,
    "    this.entries.set(key, entry);",
    "    return entry;",
    "  }",
    "}",
  ].join("\n");
}
