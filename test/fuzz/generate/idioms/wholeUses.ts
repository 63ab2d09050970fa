import { local, stmt, type Use } from "./fieldKind.ts";

/** Uses of a whole collection, which usually prevent a rewrite. */
export const WHOLE_USES: { readonly [kind: string]: readonly Use[] } = {
  counts: [
    (body, _, { name }) => (body.addValue("number", `this.${name}.size`), []),
    (body, _, { name }) =>
      local(body, "sum", (sum) => {
        body.addValue("number", sum);
        return [stmt(`let ${sum} = 0;`), stmt(`for (const count of this.${name}.values()) ${sum} += count;`)];
      }),
    (_, __, { name }) => [stmt(`for (const [key, count] of this.${name}) this.${name}.set(key, count + 1);`)],
    (_, __, { name }) => [stmt(`this.${name}.clear();`)],
    (_, __, { name }) => [stmt(`for (const [key, count] of this.${name}) if (count > 1) this.${name}.delete(key);`)],
  ],
  latest: [
    (body, _, { name }) => (body.addValue("strings", `[...this.${name}.values()]`), []),
    (body, _, { name }) => (body.addValue("strings", `[...this.${name}.values()].sort()`), []),
    (_, __, { name }) => [stmt(`this.${name}.clear();`)],
    (body, _, { name }) => (body.addValue("number", `this.${name}.size`), []),
  ],
  marks: [(body, _, { name }) => (body.addValue("number", `this.${name}.size`), [])],
  groups: [(_, __, { name }) => [stmt(`for (const group of this.${name}.values()) group.clear();`)]],
  entries: [
    (_, __, { name }) => [stmt(`for (const one of this.${name}.values()) one.open = false;`)],
    (_, __, { name }) => [stmt(`for (const [key, one] of this.${name}) if (!one.open) this.${name}.delete(key);`)],
  ],
};
