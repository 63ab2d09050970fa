/** Saves each file's results as soon as they are complete, so an interruption loses at most one file. */
import { relative } from "node:path";
import type { MutantResult } from "@stryker-mutator/api/core";
import type { MutationTestingPlanReadyEvent, Reporter } from "@stryker-mutator/api/report";
import { readNotes } from "../notes.ts";
import { readOutcomes, writeOutcome } from "../survivors.ts";
import { outcomeOf } from "./outcomeOf.ts";

export class KeepResults implements Reporter {
  private readonly tested = new Map<string, MutantResult[]>();
  private readonly planned = new Map<string, number>();

  onMutationTestingPlanReady({ mutantPlans }: MutationTestingPlanReadyEvent): void {
    for (const { mutant } of mutantPlans) {
      const file = fileOf(mutant);
      this.planned.set(file, (this.planned.get(file) ?? 0) + 1);
    }
  }

  onMutantTested(result: MutantResult): void {
    const file = fileOf(result);
    const tested = [...(this.tested.get(file) ?? []), result];
    this.tested.set(file, tested);
    if (tested.length < (this.planned.get(file) ?? 0)) return;
    const outcome = outcomeOf(file, tested, readNotes(), readOutcomes()[file]);
    writeOutcome(file, outcome);
    const { killed, words, survivors } = outcome;
    const open = survivors.filter(({ why }) => why === "").length;
    process.stdout.write(
      `${file}: ${killed} killed; ${words + survivors.length} survived, ${words} that change only words, ${open} without a reason\n`,
    );
  }
}

function fileOf({ fileName }: { readonly fileName: string }): string {
  return relative(process.cwd(), fileName);
}
