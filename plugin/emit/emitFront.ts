/** Emits the class of a component that computes ahead. Each method is the predictor of one message. */
import { freshName } from "../analysis/slicing/freshNames.ts";
import type { Component } from "../model/component.ts";
import { linesFor, type Line, type TopLevelName } from "../model/predictor.ts";
import type { Role } from "../model/protocol.ts";
import type { OutputClass, OutputContext } from "./outputClasses.ts";
import { printHeader, type EmittedFile } from "./text/emittedFile.ts";
import { printImports, type ImportedName } from "./text/imports.ts";
import { specifierOf } from "./text/specifiers.ts";

/** The top-level names of the file. */
class Declarations {
  readonly imports: ImportedName[] = [];
  readonly lookups: string[] = [];
  readonly taken: Set<string>;
  readonly #locals = new Map<string, string>();

  constructor(
    className: string,
    private readonly context: OutputContext,
  ) {
    this.taken = new Set([className, "default", "unexported"]);
  }

  nameOf({ name, file, exportName, isExported }: TopLevelName): string {
    const key = JSON.stringify([file, exportName, isExported || name]);
    const known = this.#locals.get(key);
    if (known !== undefined) return known;
    const local = freshName(name, this.taken);
    this.taken.add(local);
    this.#locals.set(key, local);
    const { folder, ending, viaPackage } = this.context;
    if (isExported) {
      const specifier = file.startsWith("node:") ? file : specifierOf(file, folder, ending);
      this.imports.push(viaPackage({ specifier, name: exportName, local, typeOnly: false }));
    } else {
      const beside = this.nameOf({ name: exportName, file, exportName, isExported: true });
      this.imports.push({ specifier: "riven/runtime", name: "unexported", local: "unexported", typeOnly: false });
      this.lookups.push(
        `const ${local} = unexported({ name: "${name}", file: ${JSON.stringify(file)}, beside: ${beside} });\n`,
      );
    }
    return local;
  }
}

export function emitFront(
  role: Role,
  { name, ahead }: Component,
  output: OutputClass,
  context: OutputContext,
): EmittedFile {
  const { functions = [] } = ahead ?? {};
  const declarations = new Declarations(output.name, context);
  const predictors = (role.predictions?.predictors ?? [])
    .map((predictor) => ({ ...predictor, needed: linesFor(predictor.lines, functions) }))
    .filter(({ needed }) => needed.length > 0);
  const used = predictors.flatMap(({ lines, needed }) => lines.filter((_, i) => needed.includes(i)));
  const readsNode = used.some(({ kind }) => kind === "node");
  const roleClass = { name: role.name, file: role.file, exportName: role.exportedAs ?? role.name, isExported: true };
  const heritage = readsNode ? ` extends ${declarations.nameOf(roleClass)}` : "";
  const computed = role.predictions?.functions.filter((one) => functions.includes(one.name)) ?? [];
  const list = (items: readonly TopLevelName[]): string =>
    [...new Set(items.map((one) => declarations.nameOf(one)))].join(", ");
  const captured = list(computed.flatMap(({ captures }) => captures));
  // No local may hide a top-level name.
  for (const { imported } of used) if (imported !== undefined) declarations.nameOf(imported);
  const body = [
    `export class ${output.name}${heritage} {`,
    `  static readonly computedAhead = { functions: [${list(computed)}], captured: [${captured}] };`,
    ...predictors.flatMap(({ message, lines, needed }) => ["", ...printMethod(message, lines, needed, declarations)]),
    "}\n",
  ];
  const header = printHeader(role.file, [
    [
      `The component \`${name}\` computes ahead of ${role.name}. Each method makes the pure calls that its handler is likely ` +
        "to make. The runtime forwards the message with their results, which the handler takes if its operands are equal.",
      ...(readsNode ? ["The class extends the role only to read its configuration."] : []),
    ],
  ]);
  const unchecked = "// @ts-nocheck: the methods omit the casts and the tests that narrow the handlers' types.\n";
  const sections = [
    header + unchecked + printImports(declarations.imports),
    declarations.lookups.join(""),
    body.join("\n"),
  ];
  return { path: output.path, text: sections.filter((section) => section !== "").join("\n") };
}

function printMethod(
  message: string,
  lines: readonly Line[],
  needed: readonly number[],
  declarations: Declarations,
): readonly string[] {
  const kept = [...lines.entries()].filter(([i, { kind }]) => kind === "input" || needed.includes(i));
  const read = new Set(kept.flatMap(([, { text }]) => text));
  const taken = new Set(declarations.taken);
  const names = new Map<string | number, string>();
  for (const [i, { kind, name, imported }] of kept.filter(
    ([index, line]) => line.kind === "input" || read.has(index),
  )) {
    const isKept = kind === "node" || (kind === "input" && !taken.has(name));
    const local = imported ? declarations.nameOf(imported) : isKept ? name : freshName(name, taken);
    names.set(i, local);
    taken.add(local);
  }
  const printBlock = (block: number | undefined, indent: string): readonly string[] =>
    kept
      .filter(([, { within, text }]) => within === block && text.length > 0)
      .flatMap(([i, { kind, text }]) => {
        const code = text.map((piece) => names.get(piece) ?? piece).join("");
        if (kind !== "const") return [`${indent}${kind} (${code}) {`, ...printBlock(i, `${indent}  `), `${indent}}`];
        const name = names.get(i);
        return [`${indent}${name === undefined ? "" : `const ${name} = `}${code};`];
      });
  const parameters = kept.filter(([, { kind }]) => kind === "input").map(([i]) => names.get(i));
  return [`  ${message}(${parameters.join(", ")}) {`, ...printBlock(undefined, "    "), "  }"];
}
