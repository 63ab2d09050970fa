import { examineAliases } from "./examineAliases.ts";

const FIRST = Number(process.env["RIVEN_SEED"] ?? 0);

it("finds no difference from V8 in 600 generated histories", async () => {
  for (let seed = FIRST; seed < FIRST + 600; seed++)
    expect({ seed, why: (await examineAliases(seed)).why }).toEqual({ seed, why: undefined });
}, 240_000);
