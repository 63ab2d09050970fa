/** A component with every kind of partitioned and replicated field, and a hand-written routing table. */
import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { On, peer, Role } from "../../../../decorators/index.ts";
import { encodePayload } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import type { Deployment } from "../../../../runtime/system/deployment.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import {
  encodePartitionState,
  readPartitionState,
  type PartitionState,
} from "../../../../tools/cluster/repartition/partitionState.ts";
import type { FileOperations } from "../../../../runtime/parts/durable/storage/fileOperations.ts";
import { instanceDirectory } from "../../../../runtime/parts/durable/storage/instanceDirectory.ts";
import { layoutOf, readLayout, writeLayout } from "../../../../runtime/parts/durable/storage/layout.ts";
import { markOf } from "../../../../runtime/parts/durable/storage/logMark.ts";
import { writeWholeLog } from "../../../../runtime/parts/durable/storage/wholeLog.ts";
import type { RewrittenSystem } from "../../../../runtime/system/system.ts";
import { instances, system } from "../../../../runtime/system/declareSystem.ts";

@Role({ external: true })
abstract class Reader {
  abstract answered(): void;
}

@Role()
class Library {
  @On() lend(_m: { readonly title: string }): void {
    // The tests send no messages.
  }
}

class Visitor extends Reader {
  private readonly library = peer(() => Library);

  request(n: number): string {
    this.library.lend({ title: String(n) });
    return String(n);
  }

  answered(): undefined {
    return undefined;
  }
}

export const library = system({
  name: "library",
  roles: [instances(Library, ["east", "west"])],
  clients: { driver: Visitor },
});

const initial = (title: string): string => title.slice(0, 1);

export const rewrittenLibrary: RewrittenSystem = {
  components: { Library: { desk: Library } },
  routing: {
    roles: {
      Library: {
        components: {
          desk: {
            partitions: 3,
            partitioned: true,
            durable: ["lent", "reserved", "shelves", "byInitial", "motto", "rules"],
            replicates: ["motto", "rules"],
            owners: {
              lent: ([title]: readonly [string]) => title,
              reserved: (keys: readonly [string]) => keys[0],
              shelves: ([, title]: readonly [string, number]) => title,
              byInitial: ([title]: readonly [string]) => initial(title),
            },
          },
        },
        handlers: { lend: { component: "desk", key: (m: { title: string }) => m.title, by: "m.title" } },
        timers: {},
      },
    },
  },
};

const { desk } = rewrittenLibrary.routing.roles["Library"]?.components ?? {};
if (desk === undefined) throw new Error("The library has no desk.");

/** The same library with a coordinator. */
export const coordinatedLibrary: RewrittenSystem = {
  ...rewrittenLibrary,
  routing: {
    roles: {
      Library: {
        components: {
          desk: { ...desk, coordinator: "director" },
          director: { partitions: 1, partitioned: false, coordinates: "desk" },
        },
        handlers: { lend: { component: "desk", key: (m: { title: string }) => m.title, by: "m.title" } },
        timers: {},
      },
    },
  },
};

/** File operations that skip syncs, because the tests simulate no power failure. */
export const quickFiles: FileOperations = {
  makeDirectory: (path) => {
    mkdirSync(path, { recursive: true });
  },
  write: (path, bytes) => {
    writeFileSync(path, bytes, { flag: "wx" });
  },
  rename: renameSync,
  remove: (path) => {
    rmSync(path, { recursive: true, force: true });
  },
  syncDirectory: () => undefined,
};

/** The logical state of a library, across all partitions. */
export interface Content {
  readonly lent: ReadonlyMap<string, unknown>;
  readonly reserved: ReadonlySet<string>;
  readonly shelves: ReadonlyMap<string, ReadonlyMap<number, unknown>>;
  readonly byInitial: ReadonlyMap<string, unknown>;
  readonly motto: unknown;
  readonly rules: unknown;
  readonly journal: readonly unknown[];
}

export function deployLibrary(partitions: number): Deployment {
  return deploy(library, { rewritten: rewrittenLibrary, partitions });
}

/** Replaces the log in a directory, and records it in the layout. */
export function overwrite(path: string, state: PartitionState): void {
  quickFiles.remove(path);
  const data = join(path, "../../..");
  const log = relative(data, path);
  const mark = markOf(writeWholeLog(quickFiles, path, encodePartitionState(state), log));
  const layout = readLayout(data);
  if (layout !== undefined) writeLayout(quickFiles, data, { ...layout, marks: { ...layout.marks, [log]: mark } });
}

/** Stores the content for both library nodes, in one partition each. */
export function store(data: string, content: Content): void {
  mkdirSync(data, { recursive: true });
  writeLayout(quickFiles, data, layoutOf(deployLibrary(1)));
  const { journal, ...fields } = content;
  for (const id of ["east", "west"]) {
    const path = instanceDirectory(data, { role: "Library", id, component: "desk", partition: 0 });
    const journals = journal.map((record) => ({ journal: "ledger", record: encodePayload(record) }));
    overwrite(path, { fields: new Map(Object.entries(fields)), journals });
  }
}

/** Reads the fields of each partition of a library. */
export function read(data: string, id: string, partitions: number): readonly ReadonlyMap<string, unknown>[] {
  return Array.from({ length: partitions }, (_, partition) => {
    const state = readPartitionState(instanceDirectory(data, { role: "Library", id, component: "desk", partition }));
    if (state === undefined) throw new Error(`Partition ${String(partition)} has no log.`);
    return state.fields;
  });
}

export const EXAMPLE: Content = {
  lent: new Map([
    ["Emma", { to: "Ada", days: 3 }],
    ["Ulysses", { to: "Bob", days: 9 }],
    ["Walden", { to: "Cy", days: 1 }],
    ["Dune", { to: "Dan", days: 2 }],
  ]),
  reserved: new Set(["Emma", "Beloved", "Kim"]),
  shelves: new Map([
    [
      "left",
      new Map([
        [1, "a"],
        [2, "b"],
        [3, "c"],
      ]),
    ],
    [
      "right",
      new Map([
        [4, "d"],
        [1, "e"],
      ]),
    ],
    ["empty", new Map()],
  ]),
  byInitial: new Map([
    ["Emma", 1],
    ["Eden", 2],
    ["Kim", 3],
  ]),
  motto: "read",
  rules: new Map([["silence", true]]),
  journal: [{ title: "Emma" }, { title: "Kim" }],
};
