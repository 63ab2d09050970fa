import { createMembrane } from "../../../runtime/host/createMembrane.ts";

interface Peer {
  seen: number;
  readonly peers: Peer[];
}

it("reports a write in a full mesh under every key, without listing every path", () => {
  const written: unknown[] = [];
  const mesh = { all: new Map(Array.from({ length: 14 }, (_, id): [number, Peer] => [id, { seen: 0, peers: [] }])) };
  for (const one of mesh.all.values()) one.peers.push(...mesh.all.values());
  const membrane = createMembrane(mesh, {
    observer: { onRead: () => undefined, onWrite: ({ keys }) => written.push(keys[0]) },
  });
  membrane.begin();
  const [first] = [...mesh.all.values()].flatMap(({ peers }) => [...peers]);
  if (first !== undefined) first.seen++;
  expect(new Set(written).size).toBe(14);
  expect(written.length).toBeLessThan(14 * 14);
});
