/** The parts of a worker for which no linker has selected any. */
import { ALL_PARTS } from "../parts/allParts.ts";
import { servicePart } from "../parts/callbacks/servicePart.ts";
import { validationPart } from "../schema/inputRules.ts";

export const WORKER_PARTS = { ...ALL_PARTS, service: servicePart, validation: validationPart };
