import { FIELDS } from "./durableRecord.ts";
import { Existing } from "../../../state/membraneViews.ts";

/** Private fields are invisible to spreads, reflection and the encoder. */
class Stamp extends Existing {
  /** The numbering that {@link Stamp.#number} belongs to. */
  #numbers: ContainerNumbers;
  #number: number | undefined;
  /** The number in the predecessor of that numbering. */
  #earlier: number | undefined;

  constructor(container: object, numbers: ContainerNumbers, number: number | undefined) {
    super(container);
    this.#numbers = numbers;
    this.#number = number;
  }

  static read(container: object, numbers: ContainerNumbers): number | undefined {
    if (!(#numbers in container)) return undefined;
    if (container.#numbers === numbers) return container.#number;
    return container.#numbers === numbers.successor ? container.#earlier : undefined;
  }

  /** Returns false if the container cannot take a stamp, or has that of another numbering in use. */
  static write(container: object, numbers: ContainerNumbers, number: number | undefined): boolean {
    if (!(#numbers in container))
      return Object.isExtensible(container) && Boolean(new Stamp(container, numbers, number));
    const succeeds = container.#numbers.successor === numbers;
    if (container.#numbers !== numbers && !container.#numbers.isRetired && !succeeds) return false;
    container.#earlier = succeeds ? container.#number : undefined;
    container.#numbers = numbers;
    container.#number = number;
    return true;
  }
}

/**
 * The numbers of the containers in one log, since its last snapshot. A container carries its own number where it can,
 * because an entry of a large WeakMap costs the garbage collector more than the rest of a durable write.
 */
export class ContainerNumbers {
  /** True once a snapshot has replaced this numbering. */
  isRetired = false;
  /** The numbering of the snapshot that is being written. */
  successor: ContainerNumbers | undefined;
  next = FIELDS + 1;
  #others: WeakMap<object, number> | undefined;

  get(container: object): number | undefined {
    return Stamp.read(container, this) ?? this.#others?.get(container);
  }

  set(container: object, number: number): void {
    if (!Stamp.write(container, this, number)) (this.#others ??= new WeakMap()).set(container, number);
  }

  retire(): void {
    this.isRetired = true;
    this.successor = this.#others = undefined;
  }

  delete(container: object): void {
    Stamp.write(container, this, undefined);
    this.#others?.delete(container);
  }
}
