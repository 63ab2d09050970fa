/** Decides which uses of keys lie on the thread of a call, and by which key the caller finds that thread. */
import { ts } from "ts-morph";
import { nodesOfKind } from "../../../../decorators/keyCode.ts";
import { codeOfTerm, type KeyTerm } from "../../../../decorators/keyTerm.ts";
import type { OwnedKey } from "../../../../decorators/plainService.ts";
import { cached } from "../../../model/lookUp.ts";
import { membersOf } from "../../types/typeKinds.ts";
import { FieldSegments, sharedLead, variesIn, type SharedLead } from "./segments.ts";
import { nameOfTerm, onlyValueOf, sourceOfTerm, termOf, type SymbolicValue } from "./symbolicValues.ts";
import type { TermSearch } from "./terms.ts";
import type { StateUse } from "./uses.ts";

export type KeyUse = Extract<StateUse, { kind: "key" }>;

export interface OwnedUses {
  /** The key by which the call is routed, with a use of it. */
  readonly main: { readonly use: KeyUse; readonly key: OwnedKey } | undefined;
  readonly owned: ReadonlySet<StateUse>;
  /** The keys that the call draws. */
  readonly drawn: readonly OwnedKey[];
}

/** A thread repeats a draw until it owns all keys that are computed from it, which takes exponential time in their number. */
const MOST_DRAWN_KEYS = 3;

/** A key is hashed as text, so `String(id)` belongs to the thread of `id`. */
function asHashed(term: KeyTerm): KeyTerm {
  const [only, other] = "join" in term ? term.join : [];
  return typeof only === "object" && other === undefined ? only : term;
}

export class KeyOwners {
  readonly segments = new FieldSegments();
  /** By their names. */
  readonly drawn = new Map<string, OwnedKey>();
  readonly #values = new Map<KeyUse, readonly SymbolicValue[]>();

  constructor(private readonly terms: TermSearch) {}

  valuesOf(use: KeyUse): readonly SymbolicValue[] {
    return cached(this.#values, use, () => this.terms.termsOf(use.key, use.scope));
  }

  /** Chooses the segments, for the methods that could not run otherwise. */
  divideKeys(writers: readonly (readonly KeyUse[])[], groups: readonly (readonly string[])[]): void {
    const needy = writers.filter((uses) => this.#byWholeKey(uses, () => true).owned.size < uses.length);
    for (const uses of needy) this.segments.add(this.#leadOf(uses)?.segments ?? []);
    this.segments.spread(groups);
  }

  isDrawn(use: KeyUse): boolean {
    const values = this.valuesOf(use).filter(({ kind }) => kind !== "same");
    return values.length > 0 && values.every((value) => drawnTermOf(value) !== undefined);
  }

  /** Tests for `alias ?? randomUUID()` in all uses, where `undefined` is never the key. */
  drawsWithoutArgument(uses: readonly KeyUse[]): boolean {
    const { checker } = this.terms.search.facts.service.open;
    const isDefined = ({ flags }: ts.Type): boolean =>
      (flags & (ts.TypeFlags.StringLike | ts.TypeFlags.NumberLike)) !== 0;
    return uses.every(
      (use) => this.valuesOf(use).some(drawnTermOf) && membersOf(checker.getTypeAtLocation(use.key)).every(isDefined),
    );
  }

  /** @param isPreferred Selects the key of the call, if it uses several. */
  ownershipOf(uses: readonly KeyUse[], isPreferred: (term: KeyTerm) => boolean): OwnedUses {
    const whole = this.#byWholeKey(uses, isPreferred);
    return (whole.owned.size < uses.length ? this.#byLead(uses) : undefined) ?? whole;
  }

  /** Returns false if the threads would need too many draws. */
  addDrawn(keys: readonly OwnedKey[]): boolean {
    const sizeOf = ({ key }: OwnedKey): unknown => nodesOfKind(codeOfTerm(key), "drawn")[0]?.[2];
    for (const given of keys) {
      // Any draw of the same function must fit, so its place does not matter.
      const text = JSON.stringify(given).replaceAll(/(?<=\["drawn",)"\d+ in \d+"/g, '""');
      const key = JSON.parse(text) as OwnedKey;
      this.drawn.set(JSON.stringify([nameOfTerm(key.key), key.segment]), key);
    }
    return Map.groupBy(this.drawn.values(), sizeOf)
      .values()
      .every(({ length }) => length <= MOST_DRAWN_KEYS);
  }

  #withSegment(key: KeyTerm, field: string): OwnedKey {
    const segment = this.segments.byField.get(field);
    return { key, ...(segment && { segment }) };
  }

  #byWholeKey(uses: readonly KeyUse[], isPreferred: (term: KeyTerm) => boolean): OwnedUses {
    const routable = uses.flatMap((use) => {
      const value = onlyValueOf(this.valuesOf(use).filter((other) => drawnTermOf(other) === undefined));
      const term = value && !this.isObject(use) ? termOf(value) : undefined;
      return term !== undefined && sourceOfTerm(term) === "caller" ? [{ use, term }] : [];
    });
    const first = routable.find(({ term }) => isPreferred(term)) ?? routable[0];
    const name = first && nameOfTerm(asHashed(first.term));
    const routed = routable.filter(
      ({ use, term }) => nameOfTerm(asHashed(term)) === name && this.segments.agree(use.field, first?.use.field ?? ""),
    );
    const canDraw = (use: KeyUse): boolean =>
      this.valuesOf(use).every((value) => !drawnTermOf(value) || variesIn(value, this.segments.byField.get(use.field)));
    const ofDraws = uses.filter((use) => this.isDrawn(use) && !this.isObject(use));
    const owned = [...routed.map(({ use }) => use), ...ofDraws].filter(canDraw);
    const drawn = owned.flatMap((use) =>
      this.valuesOf(use)
        .flatMap((value) => drawnTermOf(value) ?? [])
        .map((term) => this.#withSegment(asHashed(term), use.field)),
    );
    const main = first && { use: first.use, key: this.#withSegment(first.term, first.use.field) };
    return { main, owned: new Set(owned), drawn };
  }

  /** A drawn key is owned anyway, unless the other keys begin with it. */
  #leadOf(uses: readonly KeyUse[]): (SharedLead & { readonly uses: readonly KeyUse[] }) | undefined {
    const others = uses.filter((use) => !this.isDrawn(use));
    const lead = sharedLead(others.flatMap((use) => this.valuesOf(use).map((value) => ({ field: use.field, value }))));
    return lead && { ...lead, uses: others };
  }

  #byLead(uses: readonly KeyUse[]): OwnedUses | undefined {
    const shared = this.#leadOf(uses);
    const [use] = shared?.uses ?? [];
    if (shared === undefined || use === undefined || !this.segments.has(shared.segments)) return undefined;
    const key = { key: shared.lead, segment: { separator: shared.separator, index: 0 } };
    const { drawn, owned: ofDraws } = this.#byWholeKey(
      uses.filter((other) => !shared.uses.includes(other)),
      () => true,
    );
    const owned = new Set([...shared.uses, ...ofDraws]);
    return sourceOfTerm(shared.lead) === "drawn"
      ? { main: undefined, owned, drawn: [...drawn, key] }
      : { main: { use, key }, owned, drawn };
  }

  isObject(use: KeyUse): boolean {
    const { key } = use;
    if (ts.isPropertyAccessExpression(key.parent) && key.parent.name === key) return false;
    // A generic helper hides the type of its argument.
    const received = this.valuesOf(use).flatMap((value) => (value.kind === "path" ? [value.type] : []));
    return [this.terms.search.facts.service.open.checker.getTypeAtLocation(key), ...received]
      .flatMap(membersOf)
      .some(({ flags }) => (flags & (ts.TypeFlags.Object | ts.TypeFlags.NonPrimitive)) !== 0);
  }
}

function drawnTermOf(value: SymbolicValue): KeyTerm | undefined {
  const term = termOf(value);
  return term !== undefined && sourceOfTerm(term) === "drawn" ? term : undefined;
}
