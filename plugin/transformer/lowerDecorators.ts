import { dirname } from "node:path";
import { findProtocol } from "../editor/index.ts";
import { compilerOptionsIn, hasDecorator } from "../internal.ts";
import { transpile } from "./transpile.ts";

/**
 * Compiles the standard decorators of a module that uses Riven. Oxc, the compiler of Vite 8 and Rolldown, leaves them
 * in its output, which then does not parse. Legacy decorators are left to Oxc, which also emits their metadata.
 *
 * @returns undefined for a module that needs no change.
 */
export function lowerDecorators(code: string, file: string): { code: string; map: string } | undefined {
  const usesRiven = /["']riven["'/]/.test(code) || findProtocol(file, new Map()) !== undefined;
  if (!usesRiven || !hasDecorator(code, file)) return undefined;
  return compilerOptionsIn(dirname(file)).experimentalDecorators === true ? undefined : transpile(code, file);
}
