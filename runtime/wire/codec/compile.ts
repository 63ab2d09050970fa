/**
 * Compiles all code that the runtime generates. A stack names such a function by its URL:
 *
 *     at write (riven://generated/writer/17:12:9)
 *
 * A debugger lists the text under that URL, and `NODE_DEBUG=riven-code` prints it.
 */
import { debuglog } from "node:util";

const debug = debuglog("riven-code");
let compiledCount = 0;

/**
 * Evaluates an expression, usually a function, in strict mode.
 *
 * @param name Identifies the code in stacks and profiles. It may be any text.
 * @param scope The values that the expression can name.
 * @param text Must embed no unchecked input.
 */
export function compile(name: string, scope: { readonly [name: string]: unknown }, text: string): unknown {
  // The number makes each text unique. V8 would otherwise share the type feedback of equal functions.
  // Node resolves a URL without `//` against the working directory, which a simulation may not read.
  const url = `riven://generated/${name.replace(/[^\w.-]/g, "_")}/${String(++compiledCount)}`;
  const body = `"use strict"; return (${text});\n//# sourceURL=${url}`;
  const evaluate = createFunction(Object.keys(scope), body);
  debug("%s\n%s", url, evaluate);
  return evaluate(...Object.values(scope));
}

function createFunction(parameters: readonly string[], body: string): (...values: unknown[]) => unknown {
  try {
    // oxlint-disable-next-line typescript/no-implied-eval
    return new Function(...parameters, body) as (...values: unknown[]) => unknown;
  } catch (error) {
    const message =
      error instanceof EvalError
        ? "Riven generates the code that sends and receives messages, but this process forbids `new Function`. Start Node without --disallow-code-generation-from-strings, or allow 'unsafe-eval' in the page's Content Security Policy."
        : `Riven generated code that does not compile (${String(error)}). Please report this bug with the code:\n${body}`;
    throw new Error(message, { cause: error });
  }
}
