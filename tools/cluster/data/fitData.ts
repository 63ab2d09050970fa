/** The steps of `riven migrate` and `restore`, on a copy that holds the data of the whole system. */
import type { Deployment } from "../../../runtime/index.ts";
import { reconcile, type RepairSummary } from "../repartition/reconcile.ts";
import { type ComponentMove, listWarnings, repartition } from "../repartition/repartition.ts";
import { convertFields, type MigratedNode, type Migration } from "./convertFields.ts";

export interface FitOptions {
  /** Discards lost logs, repairs those that disagree, and keeps one copy of an entry that two partitions have. */
  readonly acceptDataLoss?: boolean | undefined;
  /** Converts the durable fields. Without a migration, their values must have the current types already. */
  readonly convert?: { readonly migration: Migration | undefined } | undefined;
}

export interface Changes extends RepairSummary {
  /** The processes whose directories were accepted although they are old copies. */
  readonly oldCopies: readonly string[];
  readonly converted: readonly MigratedNode[];
  readonly moves: readonly ComponentMove[];
  /** False if the data fitted already. */
  readonly isChanged: boolean;
}

/**
 * Repairs, converts and repartitions the data in a directory. Each step is atomic, but their sequence is not.
 *
 * @throws MaintenanceRefusal when the state cannot be converted or moved.
 */
export async function fitData(deployment: Deployment, data: string, options: FitOptions): Promise<Changes> {
  const { acceptDataLoss, convert } = options;
  const reconciled = acceptDataLoss === true ? await reconcile({ data }) : undefined;
  const converted = convert && (await convertFields({ deployment, data, migration: convert.migration }));
  const moved = await repartition({ deployment, data, acceptDataLoss });
  return {
    discarded: reconciled?.discarded ?? [],
    oldCopies: [],
    repaired: reconciled?.repaired ?? [],
    converted: converted?.nodes ?? [],
    moves: moved.moves,
    isChanged: [reconciled, converted, moved].some((step) => step?.backup !== undefined),
  };
}

export function describeChanges({ discarded, oldCopies, repaired, converted, moves }: Changes): readonly string[] {
  return [
    ...discarded.map((instance) => `${instance}: discarded`),
    ...oldCopies.map((process) => `${process}: old copy accepted`),
    ...repaired.map((instance) => `${instance}: repaired`),
    ...converted.map(describeConversion),
    ...moves.flatMap(({ component, duplicates }) =>
      duplicates.map((entry) => `${component}: duplicate of ${entry} discarded`),
    ),
    ...moves.map(({ component, entries }) => `${component}: entries per partition: ${entries.join(" ")}`),
    ...listWarnings(moves),
  ];
}

function describeConversion({ node, fields, removed }: MigratedNode): string {
  const kept = `${node}: ${fields.join(", ") || "no fields"}`;
  return removed.length === 0 ? kept : `${kept}; removed: ${removed.join(", ")}`;
}

export const DRY_RUN = "Nothing was changed: this was a dry run.";
export const FITS_ALREADY = "The data fits already.";
