import type { MembranePart } from "../../host/interfaces/membranePart.ts";
import { initialTrimmer } from "../../system/ownership.ts";
import { createMembrane } from "./createMembrane.ts";
import { StateTracker } from "./membraneTracker.ts";

export const membranePart: MembranePart = {
  createMembrane,
  initialTrimmer,
  createLoanViews: () => Object.assign(new StateTracker(), { isTracked: false }),
};
