/**
 * Supplies the clock and the random draws of simulated hosts, and records them so that a replay can be given the same.
 */
import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import type { Choose, InputKind, InputSource, InputValues, Named } from "../../../runtime/index.ts";

/** One value that an activation obtained from its host. */
export interface RecordedInput {
  readonly kind: InputKind;
  readonly value: InputValues[InputKind];
  /** The cell that the activation accessed last. A replay prefers the input that follows the same cell. */
  readonly after?: string | undefined;
  /** If present, a replay gives the name only to an equal request or timer. */
  readonly named?: Named | undefined;
}

/** The time at which every run begins: 2024-01-01. */
const EPOCH = 1_704_067_200_000;
/** The milliseconds between two readings of the clock. The model does not assume that it is monotonic. */
const TICKS = [1, 0, 1, 20, 400, 1100, 11_000, 61_000, 3_600_001, -20] as const;
const SALTS = 256;

/**
 * Random values come from a counter and not from choices, because shrinking makes choices equal. Ids would then
 * collide, and code that draws until it finds a suitable one would not end.
 */
export class SimulatedInputs implements InputSource {
  readonly #choose: Choose;
  readonly #prefix: string;
  #salt: number | undefined;
  #count = 0;
  #names = 0;
  #clock = EPOCH;
  #elapsed = 0;
  #drawn: RecordedInput[] = [];
  #replayed: RecordedInput[] = [];
  /** Identifies the host that is being constructed. */
  #construction: { readonly seed: string; readonly counts: Map<InputKind, number> | undefined } | undefined;

  /** @param choose Undefined in a replay, whose own values must differ from all recorded ones. */
  constructor(
    choose: Choose | undefined,
    private readonly lastCell: () => string | undefined = () => undefined,
  ) {
    this.#choose = choose ?? (() => 0);
    this.#prefix = choose === undefined ? "new " : "";
  }

  /** Begins a step, which receives `recorded` in order for each kind, and new values beyond those. */
  begin(recorded: readonly RecordedInput[]): void {
    this.#replayed = [...recorded];
    this.#drawn = [];
  }

  /** The inputs of the current step. */
  get drawn(): readonly RecordedInput[] {
    return this.#drawn;
  }

  /**
   * Constructs a host. A construction is not an activation, so its inputs are a function of `seed` instead of being
   * recorded.
   *
   * @param isPartial True if each component runs only a part of the constructor. The position of a draw then says
   *   nothing, so all draws of a kind are equal.
   */
  construct<T>(seed: string, isPartial: boolean, create: () => T): T {
    this.#construction = { seed, counts: isPartial ? undefined : new Map() };
    try {
      return create();
    } finally {
      this.#construction = undefined;
    }
  }

  draw<Kind extends InputKind>(kind: Kind, size: number, named?: Named): InputValues[Kind] {
    if (this.#construction !== undefined) return this.#initial(kind, size, this.#construction) as InputValues[Kind];
    const after = this.lastCell();
    const fits = (input: RecordedInput): boolean =>
      input.kind === kind && (input.named === undefined || isDeepStrictEqual(input.named, named));
    const matching = this.#replayed.findIndex((input) => fits(input) && input.after === after);
    const index = matching < 0 ? this.#replayed.findIndex(fits) : matching;
    const [recorded] = index < 0 ? [] : this.#replayed.splice(index, 1);
    const value = recorded?.value ?? this.#create(kind, size);
    this.#drawn.push({ kind, value, after, ...(named && { named }) });
    return value as InputValues[Kind];
  }

  discard(): void {
    this.#drawn.pop();
  }

  #create(kind: InputKind, size: number): RecordedInput["value"] {
    if (kind === "name" || kind === "origin") return `${this.#prefix}${String(++this.#names)}`;
    if (kind !== "clock" && kind !== "elapsed") {
      this.#salt ??= this.#choose(SALTS);
      return randomValue(kind, size, `${this.#prefix}${String(this.#salt)} ${String(this.#count++)}`);
    }
    const tick = TICKS[this.#choose(TICKS.length)] ?? 0;
    this.#clock += tick;
    this.#elapsed += Math.max(0, tick);
    return kind === "clock" ? this.#clock : this.#elapsed;
  }

  #initial(
    kind: InputKind,
    size: number,
    { seed, counts }: { readonly seed: string; readonly counts: Map<InputKind, number> | undefined },
  ): RecordedInput["value"] {
    const count = counts?.get(kind) ?? 0;
    counts?.set(kind, count + 1);
    if (kind === "name" || kind === "origin") return `initial ${String(counts === undefined ? ++this.#names : count)}`;
    if (kind === "elapsed") return 0;
    // Two processes never start at the same instant.
    if (kind === "clock") return EPOCH - Math.floor(Number(randomValue("random", 0, seed)) * 1000);
    return randomValue(kind, size, `${seed} ${String(count)}`);
  }
}

function randomValue(kind: "random" | "uuid" | "bytes", size: number, seed: string): RecordedInput["value"] {
  const bytes = createHash("shake256", { outputLength: kind === "bytes" ? size : 16 })
    .update(`${kind} ${seed}`)
    .digest();
  if (kind === "bytes") return bytes;
  if (kind === "random") return bytes.readUIntBE(0, 6) / 2 ** 48;
  return bytes.toString("hex").replace(/(.{8})(.{4}).(.{3}).(.{3})/, "$1-$2-4$3-8$4-");
}
