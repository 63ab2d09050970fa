import { createMembrane } from "../../../support/observedHost.ts";

interface Peer {
  seen: number;
  readonly peers: Peer[];
}

it.each<[string, (all: Peer[], id: number) => Peer[]]>([
  ["a full mesh", (all) => all],
  ["a layered graph", (all, id) => all.slice(Math.max(0, id - (id % 2) - 2), Math.max(1, id - (id % 2)))],
])("reports a write in %s under every key, without listing every path", (_, peersOf) => {
  const written: unknown[] = [];
  const mesh = { all: new Map(Array.from({ length: 14 }, (_, id): [number, Peer] => [id, { seen: 0, peers: [] }])) };
  for (const [id, one] of mesh.all) one.peers.push(...peersOf([...mesh.all.values()], id));
  const membrane = createMembrane(mesh, {
    observer: { onRead: () => undefined, onWrite: ({ keys }) => written.push(keys[0]) },
  });
  membrane.begin();
  const [first] = [...mesh.all.values()].flatMap(({ peers }) => [...peers]);
  if (first !== undefined) first.seen++;
  expect(new Set(written).size).toBe(14);
  expect(written.length).toBeLessThan(14 * 5);
});
