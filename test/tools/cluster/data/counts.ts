/** A partitioned store of counts whose durable field, type and key function vary between versions. */
import { Durable, On, Role } from "../../../../decorators/index.ts";
import type { Schema } from "../../../../decorators/schema.ts";
import type { Deployment } from "../../../../runtime/system/deployment.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { readPartitionState } from "../../../../tools/cluster/repartition/partitionState.ts";
import type { KeyValue } from "../../../../runtime/wire/routing/routingTable.ts";
import { runInMemory } from "../../../../tools/cluster/load/runInMemory.ts";
import { instanceDirectory } from "../../../../runtime/parts/durable/storage/instanceDirectory.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../../runtime/system/system.ts";
import { instances, system } from "../../../../runtime/system/declareSystem.ts";

@Role({ external: true })
abstract class Client {
  abstract counted(): void;
}

class Idler extends Client {
  request(n: number): string {
    return String(n);
  }

  counted = (): undefined => undefined;
}

@Role()
class Store {
  @Durable() readonly counts: unknown;

  @On() add(): void {
    // The tests inspect only the state that a start stores, and send no messages.
  }
}

export const NUMBER: Schema = { kind: "number" };
export const mapOf = (value: Schema): Schema => ({ kind: "map", key: { kind: "string" }, value });
export const COUNTS: ReadonlyMap<string, number> = new Map(
  ["k0", "k1", "k2", "k3", "k4", "l0"].map((key, n) => [key, n]),
);

export interface Version {
  readonly field?: string;
  /** `null` for a library caller, which has no schema. */
  readonly type?: Schema | null;
  /** The field's initial value on every partition. */
  readonly initial?: unknown;
  readonly owner?: (keys: never) => KeyValue;
  readonly component?: string;
}

function describeVersion(version: Version): SystemDefinition & { readonly rewritten: RewrittenSystem } {
  const { field = "counts", type = mapOf(NUMBER), initial = new Map(COUNTS), component = "main" } = version;
  const { owner = ([key]: [string]) => key } = version;
  class Component {
    constructor() {
      Reflect.set(this, field, initial);
    }

    add(): void {
      return undefined;
    }
  }
  const routes = {
    components: { [component]: { partitions: 3, partitioned: true, durable: [field], owners: { [field]: owner } } },
    handlers: { add: { component, key: () => 0, by: "group(m.key)" } },
    timers: {},
  };
  const role = type && { external: false, parameters: [], durable: { [field]: type }, handlers: {} };
  return {
    ...system({ name: "counts", roles: [instances(Store, ["store"])], clients: { driver: Idler } }),
    schema: role === null ? undefined : { roles: { Store: role }, definitions: { Link: LINK } },
    rewritten: { components: { Store: { [component]: Component } }, routing: { roles: { Store: routes } } },
  };
}

export const LINK_REFERENCE: Schema = { kind: "reference", name: "Link" };
const LINK: Schema = { kind: "object", properties: [{ name: "previous", schema: LINK_REFERENCE, optional: true }] };

export function deployVersion(version: Version, partitions?: number): Deployment {
  const definition = describeVersion(version);
  return deploy(definition, { rewritten: definition.rewritten, partitions });
}

/** Starts a version on a data directory, and stops it cleanly. */
export async function runVersion(version: Version, data: string): Promise<void> {
  await runInMemory(describeVersion(version), { data, seconds: 0, warmUpSeconds: 0, inflight: 0 });
}

/** Returns the stored value of the version's field on each partition. */
export function storedPartitions({ field = "counts", component = "main" }: Version, data: string): readonly unknown[] {
  return [0, 1, 2].map((partition) =>
    readPartitionState(instanceDirectory(data, { role: "Store", id: "store", component, partition }))?.fields.get(
      field,
    ),
  );
}
