/** Emits the class of a component that computes ahead. Each method is the predictor of one message. */
import { freshName } from "../analysis/slicing/freshNames.ts";
import type { Component } from "../model/component.ts";
import { printText, wordsIn, type Predictor, type TopLevelName } from "../model/predictor.ts";
import type { Role } from "../model/protocol.ts";
import type { OutputClass, OutputContext } from "./outputClasses.ts";
import { printHeader, type EmittedFile } from "./text/emittedFile.ts";
import { printImports, type ImportedName } from "./text/imports.ts";
import { printTableKey } from "./text/names.ts";
import { specifierOf } from "./text/specifiers.ts";

/** The top-level names of the file. */
class Declarations {
  readonly imports: ImportedName[] = [];
  readonly lookups: string[] = [];
  readonly #taken: Set<string>;
  readonly #locals = new Map<string, string>();

  /** @param words The names that must not be hidden, and those that would hide a top-level name. */
  constructor(
    words: readonly string[],
    private readonly context: OutputContext,
  ) {
    this.#taken = new Set([...words, "default", "unexported"]);
  }

  reserve(preferred: string): string {
    const local = freshName(preferred, this.#taken);
    this.#taken.add(local);
    return local;
  }

  nameOf({ name, file, exportName, isExported }: TopLevelName): string {
    const key = JSON.stringify([file, exportName, isExported || name]);
    const known = this.#locals.get(key);
    if (known !== undefined) return known;
    const local = this.reserve(name);
    this.#locals.set(key, local);
    const { folder, ending, viaPackage } = this.context;
    if (isExported) {
      const specifier = specifierOf(file, folder, ending);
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
  const predictors = ahead?.predictors ?? [];
  const words = predictors.flatMap(({ configuration = [], text }) => wordsIn([...configuration, ...text]));
  const declarations = new Declarations([output.name, "inputs", ...words], context);
  const functions = predictors.flatMap((predictor) => predictor.functions);
  const list = (items: readonly TopLevelName[]): string =>
    [...new Set(items.map((item) => declarations.nameOf(item)))].join(", ");
  const computed = `{ functions: [${list(functions)}], captured: [${list(functions.flatMap(({ captures }) => captures))}] }`;
  const printed = predictors.map((predictor) => printPredictor(predictor, declarations));
  const isConfigured = predictors.some(({ configuration }) => configuration !== undefined);
  const body = [
    `export class ${output.name} {`,
    `  static readonly computedAhead = ${computed};`,
    ...(isConfigured ? ["", "  constructor(...inputs) {", "    this.$arguments = inputs;", "  }"] : []),
    ...printed.flatMap(({ method }) => ["", ...method]),
    "}\n",
  ];
  const header = printHeader(role.file, [
    [
      `The component \`${name}\` computes ahead of ${role.name}. Each method runs the predictor of its message. The ` +
        "runtime forwards the message with the results of the pure calls, which the handler takes if its operands are equal.",
    ],
  ]);
  const unchecked = "// @ts-nocheck: the predictors have their types only in the plan.\n";
  const sections = [
    header + unchecked + printImports(declarations.imports),
    declarations.lookups.join(""),
    ...printed.map(({ constant }) => constant),
    body.join("\n"),
  ];
  return { path: output.path, text: sections.filter((section) => section !== "").join("\n") };
}

function printPredictor(
  { message, text, configuration }: Predictor,
  declarations: Declarations,
): { readonly constant: string; readonly method: readonly string[] } {
  const local = declarations.reserve(
    `predict${message.charAt(0).toUpperCase()}${message.slice(1)}`.replaceAll(/\W/g, ""),
  );
  const whole = configuration === undefined ? text : ["(", ...configuration, ") => ", ...text];
  const predictor = configuration === undefined ? local : `${local}(...this.$arguments)`;
  return {
    constant: `const ${local} = ${printText(whole, (used) => declarations.nameOf(used))};\n`,
    method: [`  ${printTableKey(message)}(...inputs) {`, `    ${predictor}(...inputs);`, "  }"],
  };
}
