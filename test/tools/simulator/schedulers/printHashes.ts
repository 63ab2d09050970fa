/** Prints the trace hashes from a separate process, with a different heap and the opposite run order. */
import { hashesOf } from "./hashesOf.ts";

const ballast = Array.from({ length: 100_000 }, (_, i) => ({ [`key${i % 97}`]: i }));
const digests = [...(await hashesOf("backwards"))].reverse();
process.stdout.write(JSON.stringify(ballast.length > 0 ? digests : []));
