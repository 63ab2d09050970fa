/** The partition's side of a loan. It reads and writes through the membrane, so the log and the verifier see both. */
import type { CoordinationContext } from "../../../host/interfaces/participant.ts";
import { locateField } from "../../../wire/routing/fieldPaths.ts";
import type { ComponentRoute } from "../../../wire/routing/routingTable.ts";
import { rawOf } from "../../../state/membraneViews.ts";
import type { DeployedComponent } from "../../../system/deployment.ts";
import { describeError } from "../../../system/errors.ts";
import { decodePayload } from "../../../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../wire/codec/payloadEncoder.ts";
import { emptyLike, hasKey, keysOf, put, valueAt } from "./containers.ts";
import { namesOf } from "./messages.ts";
import type { Extent, Lent, LoanChanges, LoanVote } from "./messages.ts";
import { applyChanges, pack, Withheld, type Names } from "./objectGraph.ts";
import { requireDivisible } from "./partitionedField.ts";
import { joinPieces, splitIntoPieces } from "./pieces.ts";
import { isCollection, isObject } from "../../../wire/codec/plainData.ts";

export class Lender {
  readonly #route: ComponentRoute;
  readonly #names: Names;
  readonly #isFirst: boolean;

  constructor(context: CoordinationContext, component: DeployedComponent) {
    this.#route = component.route;
    this.#names = namesOf(context, component);
    this.#isFirst = context.instance.partition === 0;
  }

  /** Returns the pieces of the copies, or else the reason why there are none. */
  lend(instance: object, extents: readonly Extent[]): readonly LoanVote["lent"][] {
    try {
      return splitIntoPieces(encodePayload(this.#copy(fieldsOf(instance), extents)));
    } catch (error) {
      return [describeError(error).message];
    }
  }

  /** @param pieces An encoded {@link LoanChanges}. */
  apply(instance: object, pieces: readonly Uint8Array[]): void {
    const { own, replicas } = decodePayload(joinPieces(pieces)) as LoanChanges;
    for (const graph of [own, replicas]) if (graph !== undefined) applyChanges(fieldsOf(instance), graph, this.#names);
  }

  #copy(instance: object, extents: readonly Extent[]): Lent {
    const { merges = {}, replicates = [] } = this.#route;
    const [own, replicas, sizes] = [{}, {}, {}];
    for (const extent of extents) {
      const { field } = extent;
      if (extent.isPartitioned) {
        const container = requireDivisible(field, valueAt(instance, field));
        const raw = rawOf(container) ?? container;
        put(own, field, select(container, extent));
        if (isCollection(raw)) put(sizes, field, raw.size);
      } else if (this.#isFirst || Object.hasOwn(merges, field))
        put(replicates.includes(field) ? replicas : own, field, valueAt(instance, field));
    }
    return { own: pack(own, this.#names), replicas: pack(replicas, this.#names), sizes };
  }
}

/** Presents the fields as the properties of one record, including those of helper objects, such as `rack.coats`. */
function fieldsOf(instance: object): object {
  return new Proxy(
    {},
    {
      get: (_target, field): unknown => Reflect.get(...locateField(instance, String(field))),
      set: (_target, field, value) => Reflect.set(...locateField(instance, String(field)), value),
    },
  );
}

/** The view of a record does not report a lookup of "constructor", so the coordinator could not ask for that entry. */
const INHERITED = Object.getOwnPropertyNames(Object.prototype);

function select(container: object, { keys, others }: Extent): object {
  if (others === "all") return container;
  const raw = rawOf(container) ?? container;
  const wanted = isCollection(raw) ? keys : [...keys, ...INHERITED.filter((name) => hasKey(raw, name))];
  const part = emptyLike(raw);
  for (const key of others === "keys" ? keysOf(container) : []) {
    const value = valueAt(raw, key);
    put(part, key, isObject(value) ? new Withheld() : value);
  }
  for (const key of wanted) if (hasKey(container, key)) put(part, key, valueAt(container, key));
  return part;
}
