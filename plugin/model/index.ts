/** The entry file of the model: plain data that tools can import without loading TypeScript. */
export type { Component, Proof, Rewrite, RewrittenRole } from "./component.ts";
export { rotates, runEverywhere } from "./component.ts";
export type { SendEffect } from "./effect.ts";
export { type Field, type Protocol, type Role, findHandler } from "./protocol.ts";
export { type Span, contains, isSpan, printPlace } from "./span.ts";
export { messageOf, receiversOf } from "./variants.ts";
export { type Predictor, predictedFunctions } from "./predictor.ts";
