/** The arguments of a call as its thread will get them. They are decoded only as far as a key reads them. */
import type { WrittenPayload } from "../../schema/inputRules.ts";
import type { Packing } from "../../system/packing.ts";
import { forInspection, type Encoded } from "../../wire/codec/block.ts";
import { completed, OMITTED } from "../../wire/codec/outline.ts";
import { isObject } from "../../wire/codec/plainData.ts";
import type { DescribedMethod } from "./describePlain.ts";

export class WrittenCall implements WrittenPayload {
  readonly encoded: Encoded;
  /** The writer's outline if it has made one, or `given` if the key is a whole argument. */
  readonly outline: unknown;
  readonly #method: DescribedMethod;
  readonly #packing: Packing;
  readonly #given: object;
  #decoded: unknown;

  /** @param given The runtime's own record of the arguments, whose primitives are therefore those that were encoded. */
  constructor(method: DescribedMethod, packing: Packing, given: object, encoded: Encoded, outline: unknown) {
    this.encoded = encoded;
    this.outline = isObject(outline) ? outline : undefined;
    this.#method = method;
    this.#packing = packing;
    this.#given = given;
  }

  get payload(): unknown {
    const given = this.#given;
    if (!Object.values(given).some(isObject)) return given;
    const isWritten = this.outline !== undefined && this.outline !== given;
    const outline = isWritten
      ? this.outline
      : Object.fromEntries(Object.entries(given).map(([name, value]) => [name, isObject(value) ? OMITTED : value]));
    return completed(outline, () => this.#decode());
  }

  #decode(): unknown {
    return (this.#decoded ??= this.#packing.restore(this.#method.codec.read(forInspection(this.encoded), false)));
  }
}
