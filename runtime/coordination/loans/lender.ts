/** The partition's side of a loan. It reads and writes through the membrane, so the log and the verifier see both. */
import type { CoordinationContext } from "../../kernel/parts/participant.ts";
import { locateField } from "../../kernel/routing/fieldPaths.ts";
import type { ComponentRoute } from "../../kernel/routing/routingTable.ts";
import { rawOf } from "../../kernel/state/membraneViews.ts";
import type { DeployedComponent } from "../../kernel/system/deployment.ts";
import { describeError } from "../../kernel/system/errors.ts";
import { encodePayload } from "../../kernel/wire/codec/payloadEncoder.ts";
import { emptyLike, hasKey, keysOf, put, valueAt } from "./containers.ts";
import { depthOf, namesOf, requireWithinLimit } from "./messages.ts";
import type { Extent, Lent, LoanCommit, LoanVote } from "./messages.ts";
import { applyChanges, pack, Withheld, type Names } from "./objectGraph.ts";
import { requireDivisible } from "./partitionedField.ts";
import { isCollection, isObject } from "../../kernel/wire/codec/plainData.ts";

export class Lender {
  readonly #route: ComponentRoute;
  readonly #names: Names;
  readonly #isFirst: boolean;

  constructor(context: CoordinationContext, component: DeployedComponent) {
    this.#route = component.route;
    this.#names = namesOf(context, component);
    this.#isFirst = context.instance.partition === 0;
  }

  lend(instance: object, extents: readonly Extent[]): LoanVote["lent"] {
    try {
      const lent = encodePayload(this.#copy(fieldsOf(instance), extents));
      requireWithinLimit([lent]);
      return lent;
    } catch (error) {
      return describeError(error).message;
    }
  }

  apply(instance: object, { changes }: LoanCommit): void {
    for (const graph of changes) applyChanges(fieldsOf(instance), graph, this.#names);
  }

  #copy(instance: object, extents: readonly Extent[]): Lent {
    const { merges = {}, replicates = [] } = this.#route;
    const [own, replicas, sizes] = [{}, {}, {}];
    for (const extent of extents) {
      const { field } = extent;
      if (depthOf(this.#route, field) > 0) {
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
