/** Every value that an activation stores can be snapshotted and recovered. */
import {
  DurableState,
  SIZE_LIMITS,
  type SizeLimits,
} from "../../../../../runtime/parts/durable/durability/durableState.ts";
import { createMembrane } from "../../../../../runtime/parts/membrane/createMembrane.ts";
import { encodeChanges } from "./encodeChanges.ts";

interface Incarnation<T> {
  readonly object: { value: T };
  /** Runs an activation, and logs its changes. */
  activate(handler: (object: { value: T }) => void): void;
  restart(): Incarnation<T>;
}

function begin<T>(initial: T, limits?: SizeLimits, earlier: readonly Uint8Array[] = []): Incarnation<T> {
  const object = { value: initial };
  const state = new DurableState(["value"], [], limits);
  const membrane = createMembrane(object, { durable: { state } });
  state.restore(earlier);
  const log = [state.encodeSnapshot()];
  return {
    object,
    activate: (handler) => {
      membrane.begin();
      try {
        handler(object);
        membrane.conclude();
        const record = encodeChanges(state);
        if (record !== undefined) log.push(record);
      } catch (error) {
        membrane.rollback();
        throw error;
      }
      membrane.commit();
    },
    restart: () => begin(initial, limits, log),
  };
}

/** Restarts twice: the first restart replays changes, and the second reads a snapshot. */
function recovered<T>(incarnation: Incarnation<T>): T {
  return incarnation.restart().restart().object.value;
}

type Link = { readonly previous: Link } | Link[] | Map<string, Link> | undefined;

const LINKS: readonly ((previous: Link) => Link)[] = [
  (previous) => ({ previous }),
  (previous) => [previous],
  (previous) => new Map([["previous", previous]]),
];

function lengthOf(chain: Link): number {
  let length = 0;
  for (let link = chain; link !== undefined; length++) {
    link = Array.isArray(link) ? link[0] : link instanceof Map ? link.get("previous") : link.previous;
  }
  return length;
}

it.each([
  [6_000, 1],
  [1, 30_000],
])("recovers a chain that %i activations made %i links longer each", (activations, links) => {
  const incarnation = begin<Link>(undefined);
  for (let i = 0; i < activations; i++) {
    incarnation.activate((object) => {
      let chain = object.value;
      for (let j = 0; j < links; j++) chain = LINKS[(i + j) % LINKS.length]?.(chain);
      object.value = chain;
    });
  }
  expect(lengthOf(recovered(incarnation))).toBe(activations * links);
});

it("recovers a cycle", () => {
  const incarnation = begin<{ self?: unknown }>({});
  incarnation.activate((object) => {
    const ring: { self?: unknown } = {};
    ring.self = ring;
    object.value = ring;
  });
  const ring = recovered(incarnation);
  expect(ring.self).toBe(ring);
});

it("recovers an array with billions of holes", () => {
  const incarnation = begin<string[]>(["a", "b"]);
  incarnation.activate(({ value }) => {
    value[4_000_000_000] = "far";
    Reflect.deleteProperty(value, 0);
  });
  expect(Object.entries(recovered(incarnation))).toEqual([
    ["1", "b"],
    ["4000000000", "far"],
  ]);
});

it("logs and undoes a truncation without visiting the holes", () => {
  const far = 40_000_000;
  const incarnation = begin(Object.assign(["a", "b"], { [far]: "far" }));
  expect(() =>
    incarnation.activate(({ value }) => {
      value.length = 1;
      throw new Error("undone");
    }),
  ).toThrow("undone");
  expect(Object.values(incarnation.object.value)).toEqual(["a", "b", "far"]);
  incarnation.activate(({ value }) => {
    value.length = 1;
    value[2 * far] = "farther";
    value.length = 3 * far;
  });
  incarnation.activate(({ value }) => void (value.length = 2 * far + 1));
  const array = recovered(incarnation);
  expect([array.length, ...Object.values(array)]).toEqual([2 * far + 1, "a", "farther"]);
});

it("preserves a null prototype, and a Buffer that was changed in place", () => {
  const incarnation = begin({ names: Object.create(null) as object, bytes: Buffer.from([1, 2]) });
  incarnation.activate(({ value }) => {
    value.bytes[0] = 255;
  });
  const { names, bytes } = recovered(incarnation);
  expect(["constructor" in names, bytes.toString("hex")]).toEqual([false, "ff02"]);
});

it("fails only the activation that would store more than can be read back", () => {
  const incarnation = begin(new Map<number, string>(), { ...SIZE_LIMITS, recordBytes: 500 });
  const put = (key: number, length: number) => (): void =>
    incarnation.activate(({ value }) => value.set(key, String(length).padEnd(length)));
  expect(put(0, 600)).toThrow(/The record of one activation would take \d+ bytes, and the limit is 500/);
  for (const length of [400, 401, 402, 403]) put(0, length)();
  put(1, 400)();
  incarnation.activate(({ value }) => value.delete(0));
  put(2, 400)();
  expect([...recovered(incarnation).keys()]).toEqual([1, 2]);
});

it("refuses a frozen record with a getter, also after many records of the same shape", () => {
  const learned = Array.from({ length: 40 }, (_, n) => Object.freeze({ n }));
  const computed = Object.freeze({
    get n() {
      return 1;
    },
  });
  const store = (): void => begin<unknown>(undefined).activate((object) => (object.value = [...learned, computed]));
  expect(store).toThrow("is an accessor");
});
