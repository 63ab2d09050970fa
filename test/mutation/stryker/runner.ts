/**
 * Tests Stryker's mutants in one long-lived process. Each mutant is a switch in code that is already loaded, and
 * testing stops at the first failure. Tests that killed recent mutants run first, then the fastest ones.
 */
import type { InstrumenterContext } from "@stryker-mutator/api/core";
import {
  DryRunStatus,
  MutantRunStatus,
  TestStatus,
  type DryRunResult,
  type MutantRunOptions,
  type MutantRunResult,
  type TestResult,
  type TestRunner,
} from "@stryker-mutator/api/test-runner";
import type { Test } from "../collectTests.ts";
import { cpuGuard } from "../cpuGuard.ts";
import { differenceOf, DIFFERENCES, type Difference, type Output } from "../differences.ts";
import { bundleTests } from "../loadTests.ts";
import type { Injected } from "../injected.ts";
import { memoryOf } from "../memory.ts";
import { writeNote } from "../notes.ts";
import { readRecordings, sourceKey } from "../recordings.ts";
import { isOther, watchValues, type Watch } from "../watchValues.ts";

/** The CPU time limit for one test, fifty times the duration of the slowest. */
const LIMIT = 10_000;

/** The CPU time limit for all tests of one mutant; see `--patience`. */
const PATIENCE = Number(process.env["RIVEN_MUTATION_PATIENCE"] ?? Infinity);

const scope = globalThis as { __stryker__?: InstrumenterContext };
const stryker = (scope.__stryker__ ??= {});

export class InProcessRunner implements TestRunner {
  private load: () => readonly Test[] = () => [];
  private tests: readonly Test[] = [];
  private within: (compute: () => void) => void = (compute) => compute();
  /** Test durations. They are unknown in the second runner, which Stryker starts after type checking. */
  private readonly milliseconds = new Map<string, number>();
  private readonly constant = new Set<string>();
  /** Test names, ordered by most recent kill. */
  private noticed: readonly string[] = [];
  private noted: { readonly changes: Difference; readonly fixture: string | undefined } = {
    changes: "nothing",
    fixture: undefined,
  };
  /** The output for each fixture without a mutant. */
  private readonly output = new Map<string, Output>();
  private readonly recordings = readRecordings();
  private readonly given: Injected = {
    recordings: this.recordings,
    readSource: (source, plan) => {
      const read = this.recordings.sources.get(sourceKey(source, plan));
      if (read === undefined) throw new Error(`not recorded: ${source}`);
      return read;
    },
    onChecked: ({ name, output, apply }) => {
      const mutant = stryker.activeMutant;
      if (mutant === undefined) return;
      delete stryker.activeMutant;
      try {
        const before = this.output.get(name) ?? apply();
        this.output.set(name, before);
        const changes = differenceOf(before, output);
        const isMore = DIFFERENCES.indexOf(changes) > DIFFERENCES.indexOf(this.noted.changes);
        if (isMore) this.noted = { changes, fixture: name };
      } finally {
        stryker.activeMutant = mutant;
      }
    },
    watch: (_mutants, value) => value,
    Memory: memoryOf(stryker),
  };

  capabilities(): { readonly reloadEnvironment: boolean } {
    return { reloadEnvironment: true };
  }

  async init(): Promise<void> {
    this.within = cpuGuard(LIMIT);
    // Most mutants throw, and their stack traces are never used.
    Error.stackTraceLimit = 0;
    const evaluate = await bundleTests();
    this.load = () => evaluate(this.given);
    this.tests = this.load();
  }

  async dryRun(): Promise<DryRunResult> {
    const { constants, plugin } = watchValues("injectedFromOutside.watch");
    const evaluate = await bundleTests(plugin);
    /** The mutants whose constant differs from the expression's value in the current test. */
    const others = new Set<string>();
    const watch: Watch = (mutants, value) => {
      for (const mutant of mutants) {
        const constant = constants.get(mutant);
        if (constant === undefined || isOther(constant, value)) others.add(mutant);
      }
      return value;
    };
    const tests: TestResult[] = [];
    for (const test of evaluate({ ...this.given, watch })) {
      stryker.currentTestId = test.name;
      others.clear();
      const start = performance.now();
      const failureMessage = await this.failureOf(test);
      const timeSpentMs = performance.now() - start;
      const reached = stryker.mutantCoverage?.perTest[test.name] ?? {};
      for (const mutant of Object.keys(reached).filter((one) => constants.has(one) && !others.has(one))) {
        // oxlint-disable-next-line typescript/no-dynamic-delete -- Stryker's own record
        delete reached[mutant];
        this.constant.add(mutant);
      }
      const result = { id: test.name, name: test.name, timeSpentMs };
      tests.push(
        failureMessage === undefined
          ? { ...result, status: TestStatus.Success }
          : { ...result, status: TestStatus.Failed, failureMessage },
      );
    }
    delete stryker.currentTestId;
    for (const mutant of this.constant) writeNote({ mutant, changes: "constant", fixture: undefined });
    const { mutantCoverage } = stryker;
    return { status: DryRunStatus.Complete, tests, ...(mutantCoverage && { mutantCoverage }) };
  }

  async mutantRun(options: MutantRunOptions): Promise<MutantRunResult> {
    const { activeMutant, mutantActivation, reloadEnvironment, testFilter, hitLimit } = options;
    const isStatic = mutantActivation === "static";
    if (isStatic) stryker.activeMutant = activeMutant.id;
    try {
      if (isStatic || reloadEnvironment) this.tests = this.load();
      stryker.activeMutant = activeMutant.id;
      return await this.testMutant(activeMutant.id, this.inOrder(testFilter), hitLimit);
    } catch (error) {
      // The mutant was reached while modules were loading.
      return { status: MutantRunStatus.Killed, killedBy: [], failureMessage: String(error), nrOfTests: 0 };
    } finally {
      delete stryker.activeMutant;
    }
  }

  private async testMutant(
    mutant: string,
    tests: readonly Test[],
    hitLimit: number | undefined,
  ): Promise<MutantRunResult> {
    this.noted = { changes: "nothing", fixture: undefined };
    const start = processorTime();
    for (const [i, test] of tests.entries()) {
      if (processorTime() - start > PATIENCE) break;
      if (hitLimit !== undefined) Object.assign(stryker, { hitCount: 0, hitLimit });
      const failureMessage = await this.failureOf(test);
      if (failureMessage === undefined) continue;
      this.noticed = [test.name, ...this.noticed.filter((name) => name !== test.name)];
      return { status: MutantRunStatus.Killed, killedBy: [test.name], failureMessage, nrOfTests: i + 1 };
    }
    writeNote({ mutant, ...this.noted });
    return { status: MutantRunStatus.Survived, nrOfTests: tests.length };
  }

  private inOrder(wanted: readonly string[] | undefined): readonly Test[] {
    const names = wanted === undefined ? undefined : new Set(wanted);
    const costOf = ({ name }: Test): number => {
      const last = this.noticed.indexOf(name);
      return last === -1 ? (this.milliseconds.get(name) ?? 0) : last - this.noticed.length;
    };
    return this.tests.filter(({ name }) => names?.has(name) ?? true).toSorted((a, b) => costOf(a) - costOf(b));
  }

  private async failureOf({ name, run }: Test): Promise<string | undefined> {
    const start = performance.now();
    try {
      let result: unknown;
      this.within(() => {
        result = run();
      });
      await result;
      this.milliseconds.set(name, Math.min(performance.now() - start, this.milliseconds.get(name) ?? Infinity));
      return undefined;
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  }
}

function processorTime(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
