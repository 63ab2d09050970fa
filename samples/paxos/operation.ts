import type { Operation } from "./protocol.ts";

/**
 * All clients append to and read one shared key, which changes periodically to bound the size of replies. They also put
 * values under separate keys and read them back shortly afterwards.
 */
export function operation(client: string, n: number): Operation {
  const shared = `shared/${String(Math.floor(n / 100))}`;
  const own = `${client}/${String(n - (n % 4))}`;
  switch (n % 4) {
    case 0:
      return { kind: "put", key: own, value: own };
    case 2:
      return { kind: "get", key: shared };
    case 3:
      return { kind: "get", key: own };
    default:
      return { kind: "append", key: shared, value: `${client}:${String(n)};` };
  }
}
