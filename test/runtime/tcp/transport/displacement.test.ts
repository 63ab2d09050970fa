import { chooseDisplaced, type Contender } from "../../../../runtime/tcp/transport/displacement.ts";

it.each<readonly [string, Contender["stage"], Contender["stage"], readonly string[]]>([
  ["silent sockets from the peer's own host", "answered", "silent", ["peer", "peer"]],
  ["silent sockets from many hosts", "answered", "silent", ["a", "b"]],
  ["replayed openings", "silent", "answered", ["peer", "peer"]],
  ["one host in the peer's stage", "answered", "answered", ["a", "a"]],
])("a flood of %s displaces its own oldest handshake", (_, own, stage, hosts) => {
  const flood = hosts.map((host) => ({ host, stage }));
  expect(chooseDisplaced([{ host: "peer", stage: own }, ...flood])).toBe(flood[0]);
});
