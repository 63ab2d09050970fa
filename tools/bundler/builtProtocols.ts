import { join } from "node:path";
import { verifyOutput } from "../build/verifyOutput.ts";
import type { Diagnostic } from "../../plugin/diagnostics/index.ts";
import { Engine } from "../../plugin/editor/index.ts";
import {
  changesBetween,
  type InputFiles,
  OUTPUT_FOLDER,
  readInputFiles,
  relativePath,
  writeEmitted,
} from "../../plugin/internal.ts";

export interface BuiltProtocol {
  /** Absolute. */
  readonly folder: string;
  /** Absolute path of the folder that the files of diagnostics are relative to. */
  readonly root: string;
  readonly diagnostics: readonly Diagnostic[];
  /** It is, unless a diagnostic is an error. */
  readonly isWritten: boolean;
  /** Those that are not external, each with the absolute path of its module. */
  readonly roles: readonly { readonly name: string; readonly file: string }[];
  /** Absolute paths of what it was built from. */
  readonly inputs: readonly string[];
}

/** The protocols that a bundler or test runner has met. Their output is written where it is out of date. */
export class BuiltProtocols {
  readonly #engine = new Engine();
  readonly #known = new Map<string, InputFiles>();

  /**
   * @param folder Absolute.
   * @throws Error when a file that Riven did not generate is in the way.
   */
  build(folder: string): BuiltProtocol {
    const inputs = readInputFiles(folder);
    this.#engine.changedOnDisk(changesBetween(this.#known.get(folder) ?? inputs, inputs));
    this.#known.set(folder, inputs);
    const compiled = this.#engine.check(folder);
    const { root, files, protocol } = compiled;
    const diagnostics = [...compiled.diagnostics, ...verifyOutput(compiled).diagnostics];
    const isWritten = !diagnostics.some(({ severity }) => severity === "error");
    if (isWritten) {
      writeEmitted(root, relativePath(root, join(folder, OUTPUT_FOLDER)), files);
    }
    const roles = protocol.roles.flatMap(({ name, file, external }) =>
      external ? [] : [{ name, file: join(root, file) }],
    );
    return { folder, root, diagnostics, isWritten, roles, inputs: [...inputs.keys()] };
  }
}
