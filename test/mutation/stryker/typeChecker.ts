/**
 * Discards mutants that do not type-check. Such bugs cannot be committed, and they would make up half of the survivors.
 *
 * Each copy of a file has one mutant in every top-level statement, and all copies are checked in one program. An error
 * is attributed to the mutant in its statement, which is valid because statements declare the types that others use.
 */
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { CheckStatus, type Checker, type CheckResult } from "@stryker-mutator/api/check";
import type { Mutant } from "@stryker-mutator/api/core";
import ts from "typescript";

/** A mutant and the statement that it changes. */
interface Change {
  readonly mutant: Mutant;
  readonly statement: number;
  readonly start: number;
  readonly end: number;
}

export class TypeChecker implements Checker {
  private readonly options: ts.CompilerOptions;
  private readonly host: ts.CompilerHost;
  /** Unmutated files are parsed only once. */
  private readonly parsed = new Map<string, ts.SourceFile | undefined>();

  constructor() {
    const config = resolve("tsconfig.json");
    const { config: read } = ts.readConfigFile(config, (path) => ts.sys.readFile(path)) as {
      readonly config?: unknown;
    };
    this.options = ts.parseJsonConfigFileContent(read, ts.sys, dirname(config)).options;
    this.host = ts.createCompilerHost(this.options);
  }

  init(): Promise<void> {
    return Promise.resolve();
  }

  /** Puts all mutants in one group, because each group needs its own program. */
  group(mutants: Mutant[]): Promise<string[][]> {
    const files = new Map<string, string[]>();
    for (const { fileName, id } of mutants) files.set(fileName, [...(files.get(fileName) ?? []), id]);
    return Promise.resolve([...files.values()]);
  }

  check(mutants: Mutant[]): Promise<Record<string, CheckResult>> {
    const [first] = mutants;
    if (first === undefined) return Promise.resolve({});
    const text = readFileSync(first.fileName, "utf8");
    const original = ts.createSourceFile(first.fileName, text, ts.ScriptTarget.ES2022);
    const copies = inCopies(mutants.map((mutant) => locate(original, mutant)));
    const wrong = this.errorsIn(
      first.fileName,
      copies.map((changes) => mutate(text, changes)),
    );
    return Promise.resolve(
      Object.fromEntries(
        copies.flatMap((changes, copy) =>
          changes.map(({ mutant, statement }) => {
            const reason = wrong[copy]?.get(statement);
            return [mutant.id, reason === undefined ? PASSED : { status: CheckStatus.CompileError, reason }] as const;
          }),
        ),
      ),
    );
  }

  /** Returns, for each copy, the statements with errors and the first error of each. */
  private errorsIn(file: string, copies: readonly string[]): readonly ReadonlyMap<number, string>[] {
    const texts = new Map(copies.map((text, i) => [`${file.slice(0, -".ts".length)}.mutants${i}.ts`, text]));
    const program = ts.createProgram({
      rootNames: [...texts.keys()],
      options: this.options,
      host: {
        ...this.host,
        fileExists: (path) => texts.has(path) || this.host.fileExists(path),
        getSourceFile: (path, version) => {
          const text = texts.get(path);
          if (text !== undefined) return ts.createSourceFile(path, text, version);
          if (!this.parsed.has(path)) this.parsed.set(path, this.host.getSourceFile(path, version));
          return this.parsed.get(path);
        },
      },
    });
    return [...texts.keys()].map((path) => {
      const source = program.getSourceFile(path);
      const errors = [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)];
      return new Map(
        errors.toReversed().map(({ start = 0, messageText }) => {
          const statement = source?.statements.findIndex(({ end }) => start < end) ?? 0;
          return [statement, ts.flattenDiagnosticMessageText(messageText, " ")];
        }),
      );
    });
  }
}

const PASSED: CheckResult = { status: CheckStatus.Passed };

function locate(source: ts.SourceFile, mutant: Mutant): Change {
  const [start, end] = [mutant.location.start, mutant.location.end].map(({ line, column }) =>
    source.getPositionOfLineAndCharacter(line, column),
  ) as [number, number];
  return { mutant, statement: source.statements.findIndex((one) => start < one.end), start, end };
}

/** Packs the changes, in source order, into the fewest copies that have at most one change per statement. */
function inCopies(changes: readonly Change[]): readonly (readonly Change[])[] {
  const copies: Change[][] = [];
  for (const change of changes) {
    const free = copies.find((copy) => copy.every(({ statement }) => statement !== change.statement));
    if (free === undefined) copies.push([change]);
    else free.push(change);
  }
  return copies.map((copy) => copy.toSorted((a, b) => a.start - b.start));
}

function mutate(text: string, changes: readonly Change[]): string {
  return changes.reduceRight(
    (before, { start, end, mutant }) => before.slice(0, start) + mutant.replacement + before.slice(end),
    text,
  );
}
