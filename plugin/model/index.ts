/** The entry file of the model: plain data that tools can import without loading TypeScript. */
export type { Component, Proof, Rewrite, RewrittenRole } from "./component.ts";
export { componentOf, isRewritten, rotates, runEverywhere } from "./component.ts";
export { type Effect, type SendEffect, isStageCall } from "./effect.ts";
export {
  type Field,
  type Handler,
  type Protocol,
  type Role,
  effectsIn,
  findHandler,
  isStage,
  memberOfField,
} from "./protocol.ts";
export { type Span, contains, isSameSpan, isSpan, overlap, printPlace } from "./span.ts";
export { messageOf, receiversOf } from "./variants.ts";
export { type ComputedAhead, type Predictor, predictedFunctions } from "./predictor.ts";
export { memoise } from "./term.ts";
