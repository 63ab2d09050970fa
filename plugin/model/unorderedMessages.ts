/** The entries by which a plan's file declares that some messages need no order. */
import { isAsked, type Handler, type Protocol } from "./protocol.ts";
import { messageOf } from "./variants.ts";

/**
 * The claim that a receiver tolerates a message of `unordered` and one of `with` in either order, although one node has
 * sent both. A name is `Role.handler`, or `reply to Role.handler`.
 */
export interface UnorderedMessages {
  readonly unordered: readonly string[];
  /** Without it, the claim is about any two messages of `unordered`, including two of one name. */
  readonly with?: readonly string[];
  /** Two messages keep their order if they agree in all of these columns. A reply has the columns of its request. */
  readonly unlessSame?: readonly string[];
}

/** The messages to a handler, or its replies. */
export interface MessageType {
  readonly handler: Handler;
  readonly isReply: boolean;
}

export function messageTypesOf({ roles }: Protocol): readonly MessageType[] {
  return roles
    .flatMap(({ handlers }) => handlers.filter(({ trigger }) => trigger.kind === "message"))
    .flatMap((handler) => (isAsked(handler) ? [false, true] : [false]).map((isReply) => ({ handler, isReply })));
}

export function printMessageType({ handler, isReply }: MessageType, name = handler.name): string {
  return `${isReply ? "reply to " : ""}${handler.role}.${name}`;
}

/** The name of a method stands for all of its variants. */
export function isAmong(type: MessageType, names: readonly string[]): boolean {
  return names.includes(printMessageType(type)) || names.includes(printMessageType(type, messageOf(type.handler)));
}

export function covers(entry: UnorderedMessages, a: MessageType, b: MessageType): boolean {
  const { unordered, with: others = unordered } = entry;
  const namesInOrder = isAmong(a, unordered) && isAmong(b, others);
  return namesInOrder || (isAmong(b, unordered) && isAmong(a, others));
}

/** Two names, which may be equal, and the columns in which the two messages must differ to change places. */
export interface UnorderedPair {
  readonly names: readonly [string, string];
  readonly key: readonly string[];
}

/** Writes pairs as few entries, which cover no other pair. */
export function groupPairs(pairs: readonly UnorderedPair[]): readonly UnorderedMessages[] {
  return [...Map.groupBy(pairs, ({ key }) => key.join(" ")).values()].flatMap((group) => {
    const key = group[0]?.key ?? [];
    return coverEdges(group.map(({ names }) => names)).map((entry) =>
      key.length === 0 ? entry : { ...entry, unlessSame: key },
    );
  });
}

/** Covers the edges of a graph greedily: with cliques, and the rest with complete bipartite graphs. */
function coverEdges(edges: readonly UnorderedPair["names"][]): readonly UnorderedMessages[] {
  const neighbours = new Map(edges.flat().map((name) => [name, new Set<string>()]));
  for (const [a, b] of edges) {
    neighbours.get(a)?.add(b);
    neighbours.get(b)?.add(a);
  }
  const names = [...neighbours.keys()].sort();
  const areAdjacent = (a: string, b: string): boolean => neighbours.get(a)?.has(b) === true;
  const cliques: string[][] = [];
  for (const name of names.filter((other) => areAdjacent(other, other))) {
    const clique = cliques.find((members) => members.every((member) => areAdjacent(member, name)));
    if (clique === undefined) cliques.push([name]);
    else clique.push(name);
  }
  for (const clique of cliques) for (const a of clique) for (const b of clique) neighbours.get(a)?.delete(b);
  const entries: UnorderedMessages[] = cliques.map((unordered) => ({ unordered }));
  const degreeOf = (name: string): number => neighbours.get(name)?.size ?? 0;
  for (const name of names.toSorted((a, b) => degreeOf(b) - degreeOf(a))) {
    const others = [...(neighbours.get(name) ?? [])].sort();
    if (others.length === 0) continue;
    const unordered = names.filter((first) => others.every((other) => areAdjacent(first, other)));
    entries.push({ unordered, with: others });
    for (const a of unordered) {
      for (const b of others) {
        neighbours.get(a)?.delete(b);
        neighbours.get(b)?.delete(a);
      }
    }
  }
  return entries;
}

export function printEntry({ unordered, with: others, unlessSame }: UnorderedMessages): string {
  const properties = Object.entries({ unordered, with: others, unlessSame }).flatMap(([name, values]) => {
    const list = values?.map((value) => JSON.stringify(value)).join(", ");
    return list === undefined ? [] : `${name}: ${values?.length === 1 ? list : `[${list}]`}`;
  });
  return `{ ${properties.join(", ")} }`;
}

export function printNetwork(entries: readonly UnorderedMessages[]): string {
  const line = `export const network = [${entries.map(printEntry).join(", ")}];`;
  if (entries.length === 1 && line.length <= 120) return line;
  return ["export const network = [", ...entries.map((entry) => `  ${printEntry(entry)},`), "];"].join("\n");
}
