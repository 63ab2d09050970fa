import { join } from "node:path";
import { isCurrent, MANIFEST_FILE, readManifest, type Manifest } from "../../decorators/manifest.ts";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { type Diagnostic, isError } from "../diagnostics/index.ts";
import { Engine } from "../editor/index.ts";
import type { CompileResult } from "../index.ts";
import {
  changesBetween,
  type InputFiles,
  isOfLanguage,
  OUTPUT_FOLDER,
  provedAmong,
  readInputFiles,
  relativePath,
  schemaOfFolder,
  writeEmitted,
} from "../internal.ts";
import { recordChecked } from "../link/checkedApplication.ts";

export interface BuiltRole {
  readonly name: string;
  /** The absolute path of its module. */
  readonly file: string;
}

export interface BuiltProtocol {
  /** Absolute path of the protocol's folder. */
  readonly folder: string;
  /** The absolute folder that the diagnostics' file names are relative to. */
  readonly root: string;
  readonly diagnostics: readonly Diagnostic[];
  /** False if an error prevented writing the output. */
  readonly isWritten: boolean;
  /** The roles that are not external, without the services that run on threads only. */
  readonly roles: readonly BuiltRole[];
  /** The services that run plain. */
  readonly plain: readonly BuiltRole[];
  /** Absolute paths of the input files. */
  readonly inputs: readonly string[];
  /** Absolute paths of the generated modules, if they are written. */
  readonly outputs: readonly string[];
  /** The types of a protocol that runs as written, and therefore has no generated modules. */
  readonly schema?: ProtocolSchema | undefined;
}

/** Tests the output of a compilation against the original. An error among the results keeps it from being written. */
export type VerifyOutput = (compiled: CompileResult) => readonly Diagnostic[];

/** Builds protocols incrementally for a bundler or test runner, and writes any output that is out of date. */
export class BuiltProtocols {
  readonly #engine = new Engine();
  readonly #known = new Map<string, InputFiles>();
  readonly #verify: VerifyOutput;

  constructor(verify: VerifyOutput) {
    this.#verify = verify;
  }

  /**
   * @param folder Absolute path of the protocol's folder.
   * @throws ForeignFileError if the output would replace a file that Riven did not write, or that was edited.
   */
  build(folder: string): BuiltProtocol {
    // A later build may reuse this one, although the application has changed.
    const [isFirst, begun] = [!this.#known.has(folder), Date.now()];
    const { compiled, inputs } = this.#compile(folder);
    const { root, files, protocol } = compiled;
    const diagnostics = [...compiled.diagnostics, ...this.#verify(compiled)];
    const isWritten = !diagnostics.some(({ severity }) => severity === "error");
    if (isWritten) {
      writeEmitted(root, relativePath(root, join(folder, OUTPUT_FOLDER)), files);
      if (isFirst && files.length > 0) recordChecked(folder, begun);
    }
    const roles = protocol.roles.flatMap(({ name, file, external }) =>
      external ? [] : [{ name, file: join(root, file) }],
    );
    const plain = provedAmong(compiled.services).map(({ name, span }) => ({ name, file: join(root, span.file) }));
    const outputs = files.flatMap(({ path }) => (isWritten && /\.m?ts$/.test(path) ? [join(root, path)] : []));
    return { folder, root, diagnostics, isWritten, roles, plain, outputs, inputs };
  }

  /** Checks a protocol that runs as written. Its plan has no effect then, so only errors of the language count. */
  checkAsWritten(folder: string): BuiltProtocol {
    const { compiled, inputs } = this.#compile(folder);
    const diagnostics = compiled.diagnostics.filter((diagnostic) => isError(diagnostic) && isOfLanguage(diagnostic));
    const schema = compiled.schema ?? schemaOfFolder(folder);
    return {
      folder,
      root: compiled.root,
      diagnostics,
      isWritten: false,
      roles: [],
      plain: [],
      outputs: [],
      inputs,
      schema,
    };
  }

  /** Returns the manifest that a build would write, without writing it. A protocol with errors has none. */
  manifestOf(folder: string): Manifest | undefined {
    const output = join(folder, OUTPUT_FOLDER);
    const written = readManifest(output);
    if (isCurrent(written, output)) return written;
    const emitted = this.#compile(folder).compiled.files.find(({ path }) => path.endsWith(`/${MANIFEST_FILE}`));
    return emitted && (JSON.parse(emitted.text) as Manifest);
  }

  #compile(folder: string): { readonly compiled: CompileResult; readonly inputs: readonly string[] } {
    const inputs = readInputFiles(folder);
    this.#engine.changedOnDisk(changesBetween(this.#known.get(folder) ?? inputs, inputs));
    this.#known.set(folder, inputs);
    return { compiled: this.#engine.build(folder), inputs: [...inputs.keys()] };
  }
}
