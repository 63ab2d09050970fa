/** The table of all codes, by group. */
import { commentCodes } from "./codes/comments.ts";
import { halfCodes } from "./codes/decoupling/halves.ts";
import { orderAndCrashCodes } from "./codes/decoupling/orderAndCrashes.ts";
import { orderOfArrivalCodes } from "./codes/decoupling/orderOfArrival.ts";
import { sendCodes } from "./codes/decoupling/sends.ts";
import { sharedStateCodes } from "./codes/decoupling/sharedState.ts";
import { languageCodes } from "./codes/language.ts";
import { columnCodes } from "./codes/partitioning/columns.ts";
import { copyCodes } from "./codes/partitioning/copies.ts";
import { keyFunctionCodes } from "./codes/partitioning/functions.ts";
import { orderAndTimeCodes } from "./codes/partitioning/orderAndTime.ts";
import { spreadStateCodes } from "./codes/partitioning/state.ts";
import { planMeaningCodes } from "./codes/plan/meaning.ts";
import { outputCodes } from "./codes/plan/output.ts";
import { projectCodes } from "./codes/plan/project.ts";
import { planTextCodes } from "./codes/plan/text.ts";
import { verificationCodes } from "./codes/plan/verification.ts";
import type { DiagnosticEntry } from "./entry.ts";

const table = {
  ...languageCodes,
  ...commentCodes,
  ...sharedStateCodes,
  ...sendCodes,
  ...orderAndCrashCodes,
  ...halfCodes,
  ...orderOfArrivalCodes,
  ...spreadStateCodes,
  ...columnCodes,
  ...keyFunctionCodes,
  ...orderAndTimeCodes,
  ...copyCodes,
  ...projectCodes,
  ...planTextCodes,
  ...outputCodes,
  ...verificationCodes,
  ...planMeaningCodes,
};

/** A stable code of a kind of diagnostic, such as `RVN201`. */
export type Code = keyof typeof table;

export const catalog: { readonly [code in Code]: DiagnosticEntry } = table;
