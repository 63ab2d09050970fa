/** Collects the source of a generated reader or writer, and compiles it. */
import { compile } from "./compile.ts";
import { DEEPEST_RECURSION } from "./layout.ts";
import { NO_CHECKS, type TypeChecks } from "./typeChecks.ts";

/** Deployments in one process mostly have the same layouts. They share the code, which V8 then optimizes only once. */
const compiled = new Map<string, unknown>();
const MAX_COMPILED = 512;

export class GeneratedProgram {
  readonly #declarations: string[] = [];
  readonly #defined = new Map<object, string>();
  #count = 0;

  /** Returns an unused identifier. */
  name(prefix: string): string {
    return `${prefix}${String(++this.#count)}`;
  }

  /** Declares a constant outside all functions, and returns its name. */
  define(prefix: string, value: string): string {
    const name = this.name(prefix);
    this.declare(`const ${name} = ${value};`);
    return name;
  }

  /** Like {@link define}, but once for each key. The definition may refer to itself. */
  defineOnce(key: object, prefix: string, sourceOf: () => string): string {
    const known = this.#defined.get(key);
    if (known !== undefined) return known;
    const name = this.name(prefix);
    this.#defined.set(key, name);
    this.declare(`const ${name} = ${sourceOf()};`);
    return name;
  }

  declare(statement: string): void {
    this.#declarations.push(statement);
  }

  /** @param scope Must be the same for each name. */
  compile(name: string, scope: { readonly [name: string]: unknown }, result: string): unknown {
    const text = lines(`() => { // ${name}`, ...this.#declarations, `return ${result};`, "}");
    if (!compiled.has(text)) {
      if (compiled.size === MAX_COMPILED) compiled.clear();
      compiled.set(text, (compile(name, scope, text) as () => unknown)());
    }
    return compiled.get(text);
  }
}

/** Joins statements, and omits the empty ones. */
export function lines(...statements: readonly string[]): string {
  return statements.filter((statement) => statement !== "").join("\n");
}

/** A test, and the statements to run if it is the first that holds. */
export type Branch = readonly [test: string, body: string];

export function firstOf(branches: readonly Branch[], otherwise: string): string {
  return [...branches.map(([test, body]) => `if (${test}) {\n${body}\n}`), `{\n${otherwise}\n}`].join(" else ");
}

/** Returns the statement that notes the failure of a test of `TypeChecks`. */
export function check(cursor: "out" | "from", test: string): string {
  return test === "true" ? "" : `if (!(${test})) ${cursor}.isUnproven = true;`;
}

/** Returns the branch that calls the code of an enclosing place. That has no checks, so the validator must decide. */
export function recursionBranch(
  cursor: "out" | "from",
  checks: TypeChecks,
  depth: number,
  [test, call]: Branch,
): Branch {
  const levels = String(depth);
  return [
    `${test} && ${cursor}.depth + ${levels} < ${String(DEEPEST_RECURSION)}`,
    lines(
      `${cursor}.depth += ${levels};`,
      call,
      `${cursor}.depth -= ${levels};`,
      check(cursor, String(checks === NO_CHECKS)),
    ),
  ];
}
