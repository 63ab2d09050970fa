/**
 * Holds what the code of keys reads besides the arguments. The application has no instance, and cannot reach a constant
 * that is not exported, so it gets the values from a thread.
 */
import { nodesOfKind, type KeySetting } from "../../../decorators/keyCode.ts";
import type { PlainService } from "../../../decorators/plainService.ts";
import { findConstant } from "../../state/constants/moduleConstant.ts";
import type { Packing } from "../../system/packing.ts";
import type { Log } from "../../wire/log.ts";
import { readPath } from "./fieldAccess.ts";

export class KeyInputs {
  /** The application's log. */
  log: Log | undefined;
  readonly #service: PlainService;
  readonly #packing: Packing;
  readonly #settings: readonly KeySetting[];
  readonly #values = new Map<KeySetting, unknown>();

  constructor(service: PlainService, packing: Packing) {
    const routes = Object.values(service.methods).map(({ route }) => route);
    this.#service = service;
    this.#packing = packing;
    this.#settings = nodesOfKind([routes, service.drawnKeys], "field", "constant");
  }

  get(name: KeySetting | readonly ["import", string]): unknown {
    return name[0] === "import" ? this.#service.keyImports?.[name[1]] : this.#values.get(name);
  }

  /** Reads the settings on a thread, after its constructor. */
  read(instance: object): void {
    for (const setting of this.#settings) {
      const [kind, ...path] = setting;
      this.#values.set(setting, kind === "field" ? readPath(instance, path) : this.#readConstant(path));
    }
  }

  pack(): Uint8Array | undefined {
    return this.#values.size === 0 ? undefined : this.#packing.pack([...this.#values.values()]);
  }

  /** Takes the result of {@link pack} in the application. */
  receive(packed: Uint8Array | undefined, log: Log): void {
    const values = packed === undefined ? [] : (this.#packing.unpack(packed) as readonly unknown[]);
    for (const [index, setting] of this.#settings.entries()) this.#values.set(setting, values[index]);
    this.log = log;
  }

  #readConstant([file, name, ...path]: readonly string[]): unknown {
    const constant = this.#service.constants.find((listed) => listed.file === file && listed.name === name);
    if (constant === undefined)
      throw new Error(
        `A key reads ${String(name)} of ${String(file)}, which the threads cannot find. Pass it in args.`,
      );
    return readPath(findConstant(constant).value, path);
  }
}
