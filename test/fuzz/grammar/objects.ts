/** The productions of expressions whose values are objects. See production.ts for the notation. */
import { each, type Alternatives } from "./production.ts";

const anything: Alternatives = {
  leaf: ["LIMIT", "m.k", "m.n", "null", "undefined"],
  common: [
    "@n",
    "@n",
    "@s",
    "@b",
    "@e",
    "@N",
    "@sM.get(@k)",
    "@sE.get(@k)",
    "@sN.get(@k)",
    "@sD.get(@k)",
    "@sR[@k]",
    "@sT.has(@k)",
    "@sG.has(@k)",
    "@sV.count(@k)",
    "@sO.has(@k)",
    "@sH.get(@k)?.value",
    "@sC.at(@k).value",
    "@h.coats.get(@k)",
    "this.clerk.count(@k)",
  ],
  rare: [
    ...each("g z y L E M T R", (sort) => `@${sort}`),
    ...[
      "[@u, @u]",
      "{ a: @u, [@s]: @u }",
      "void @n",
      "JSON.stringify(@h.hats)",
      "Object.keys(@h)",
      "({ ...@h }).step",
      "@h === @h",
      "m",
      "{ ...m }",
      "JSON.parse(@s) as unknown",
      "structuredClone(@u)",
      "[...@N.entries()]",
    ],
  ],
};

const entries: Alternatives = {
  leaf: ['{ name: "a", count: 0, tags: [] as string[] } as Entry', "newEntry(m.k)", "m.entry"],
  common: [
    "{ name: @s, count: @n, tags: @L } as Entry",
    "this.entryOf(@k)",
    "@sE.get(@k) ?? @e",
    "@sE.get(@k) ?? newEntry(@s)",
    "@sE.get(@k)!",
    "this.itemOf(@k) as Entry",
  ],
  rare: [
    ...[
      "{ ...@e, count: @n }",
      "{ note: @s, ...@e }",
      "@b ? @e : @e",
      "@E[@i] ?? @e",
      "@E[@N[@i]!] ?? @e",
      "@E.at(-1)!",
      "@E.pop() ?? @e",
      "@E.find(($x) => @b<x:e>) ?? @e",
      "identity(@e)",
    ],
    ...[
      "structuredClone(@e)",
      "Object.assign(@e, { count: @n })",
      "Object.assign({}, @e)",
      "Object.freeze(newEntry(@s)) as Entry",
      "JSON.parse(JSON.stringify(@e)) as Entry",
    ],
    ...[
      "({ inner: @e }).inner",
      "new Map([[@s, @e]]).get(@s) ?? @e",
      "@=e = @e",
      "this.fallback",
      "DEFAULT_ENTRY",
      "Object.create(@e) as Entry",
    ],
  ],
  whole: ["this.current"],
};

const functions: Alternatives = {
  leaf: ["double", "Math.abs", "identity<number>"],
  common: ["($x: number): number => @n<x:n>", "($x: number): number => { @S<number,x=n> return @n<x:n>; }"],
  rare: [
    ...[
      "function ($x: number): number { return @n<module,x:n>; }",
      "adder(@n)",
      "@b ? @f : @f",
      "sum.bind(undefined, @n)",
      "({ run($x: number): number { return @n<module,x:n>; } }).run",
    ],
    "function $f($x: number): number { return $x > 0 && $x < 4 ? $f($x - 1) + 1 : 0; }",
  ],
};

const meters: Alternatives = {
  leaf: ["new Meter(1)"],
  common: ["new Meter(@n)", "new Gauge(@n, @N)", "new (class extends Meter {})(@n)"],
};

const errors: Alternatives = {
  leaf: ["new Failure([1])", "new Missing([2, 1])", "new Expired([])"],
  common: [...each("Failure Missing Expired", (name) => `new ${name}(@N)`), "@b ? @x : @x"],
  rare: [
    ...each("Failure Missing Expired", (name) => `Object.setPrototypeOf(@x, ${name}.prototype) as Failure`),
    ...["identity(@x)", "[@x, @x][@i] ?? @x", "Object.freeze(@x) as Failure", "this.faults.get(@k) ?? @x"],
    "((): Failure => { try { throw @x; } catch ($y) { if ($y instanceof Failure) return $y; throw $y; } })()",
  ],
};

const untyped: Alternatives = {
  leaf: ['JSON.parse("[1, 2]")', "m.data", "m.data"],
  common: [
    "@z.map(($x: number, $i: number) => @n<x:n,i:i>)",
    "@z.filter(($x: number, $i: number) => @b<x:n,i:i>)",
    "JSON.parse(JSON.stringify(@N))",
  ],
  rare: [
    ...each("N y", (sort) => `@${sort} as any`),
    ...each("map filter", (name) => `@z.${name}(($x: unknown, $i: number, $all: any) => @u<x:u,i:i,all:z>)`),
    ...["@z.map(@f)", "@z.filter(Boolean)", "structuredClone(@z)", "@b ? @z : @z"],
  ],
};

const bytes: Alternatives = {
  leaf: ["new Uint8Array(2)", "m.bytes"],
  common: [
    ...[
      "new Uint8Array(@N)",
      "new TextEncoder().encode(@s)",
      "@y.slice(@i)",
      "@y.map(($x) => @n<x:n>)",
      "@y.filter(($x) => @b<x:n>)",
    ],
    ...["@y.fill(@n)", "@y.reverse()", "@y.sort()", "@y.copyWithin(@i, @i)"],
  ],
};

/** The productions that arrays of every element sort share. */
function arrays(list: string, item: string, type: string): Required<Pick<Alternatives, "common" | "rare">> {
  const fill = (template: string): string =>
    template
      .replaceAll("@A", `@${list}`)
      .replaceAll("@a", `@${item}`)
      .replaceAll(":a", `:${item}`)
      .replaceAll("<A>", `<${type}>`);
  return {
    common: [
      "[@a, @a] as Array<A>",
      "[...@A, @a]",
      "@A.filter(($x) => @b<x:a>)",
      "@N.map(($x) => @a<x:n>)",
      "@A.slice()",
    ].map(fill),
    rare: [
      ...[
        "@A.slice(@i, @i)",
        "@A.concat(@A, @a)",
        "@A.toReversed()",
        "@A.reverse()",
        "@A.toSorted()",
        "@A.toSpliced(@i, @i, @a)",
        "@A.splice(@i, @i)",
        "@A.with(@i, @a)",
      ],
      ...[
        "(([, ...$y]) => $y)(@A)",
        "(($y) => ($y.unshift(...@A), $y))([...@A])",
        "(($y) => ($y.next(), [...$y]))(@A.values())",
        "@A.reduce<Array<A>>(($y, $x) => [...$y, @a<x:a>], [])",
        "@A.sort(($x, $y) => @n<x:a,y:a>)",
        "@A.fill(@a)",
        "@A.copyWithin(@i, @i)",
        "[@A, @A].flat()",
        "[[@A]].flat(2)",
        "@L.flatMap(($x) => @A<x:s>)",
        "@b ? @A : @A",
      ],
      ...[
        "@L.map(($x, $i) => @a<x:s,i:i>)",
        "@E.map(($x) => @a<x:e>)",
        "@A.filter(Boolean)",
        "Array.of<A>(@a)",
        "Array.from(@A)",
        "Array.from(@N, ($x, $i) => @a<x:n,i:i>)",
      ],
      ...[
        "Array.from({ length: @i }, (_, $i) => @a<i:i>)",
        "new Array<A>(@i).fill(@a)",
        "Array<A>(2)",
        "Array<A>(2).slice()",
        "Array<A>(1).concat(@A)",
        "[...new Set(@A)]",
        "(($y) => @A.filter(($x) => !$y.has($x)))(new Set(@A))",
        "(($y) => ($y.delete(@a), [...$y.add(@a)]))(new Set(@A))",
        "[...new Map(@A.map(($x) => [$x, @a<x:a>])).set(@a, @a).values()]",
        "(($y) => @A.map(($x) => $y.get($x) ?? $x))(new Map(@A.map(($x) => [$x, @a])))",
        "[...@A.values()]",
      ],
    ].map(fill),
  };
}

function extended(base: Pick<Alternatives, "common" | "rare">, more: Alternatives): Alternatives {
  return {
    ...more,
    common: [...(base.common ?? []), ...(more.common ?? [])],
    rare: [...(base.rare ?? []), ...(more.rare ?? [])],
  };
}

const numberLists = extended(arrays("N", "n", "number"), {
  leaf: ["[2, 1]", "[] as number[]", "m.numbers"],
  common: ["@sN.get(@k) ?? []", "this.listOf(@k)", "@sN.get(@k)!"],
  rare: [
    "[...@M.values()]",
    "Object.values(@R)",
    "[...@y]",
    "[...@z] as number[]",
    "@x.all",
    "[...@L.keys()]",
    "@L.map(Number)",
    "@N.map(@f)",
    "Array.prototype.slice.call(@N, @i) as number[]",
  ],
  whole: ["this.queue"],
});

const stringLists = extended(arrays("L", "s", "string"), {
  leaf: ['["a", "b"]', "[] as string[]", "m.names"],
  common: ["@e.tags", "[@k, @k]"],
  rare: [
    "[...@M.keys()]",
    "[...@T]",
    "[...@T.keys()]",
    "Object.keys(@R)",
    '@s.split(",")',
    "[...@s]",
    "NAMES",
    "[...@s.matchAll(/a|b/g)].map(($x) => $x[0])",
  ],
  whole: ["[...@sE.keys()]", "[...@sG]", "[...@sH.keys()]"],
});

const entryLists = extended(arrays("E", "e", "Entry"), {
  leaf: ["[] as Entry[]", "[newEntry(m.k), newEntry(m.j)]", "m.entries", "m.entries"],
  whole: ["[...@sE.values()]", "this.log"],
});

const maps: Alternatives = {
  leaf: ["new Map<string, number>()", "this.weights"],
  common: [
    "new Map<string, number>([[@s, @n]])",
    "@sD.get(@k) ?? new Map<string, number>()",
    "this.innerOf(@k)",
    "@sD.get(@k)!",
  ],
  rare: [
    "new Map(@M)",
    "new Map(Object.entries(@R))",
    "@M.set(@s, @n)",
    "new Map(@L.map(($x): [string, number] => [$x, @n<x:s>]))",
    "new Map([...@M].filter(([$x, $y]) => @b<x:s,y:n>))",
  ],
  whole: ["@sM"],
};

const sets: Alternatives = {
  leaf: ["new Set<string>()"],
  common: ["new Set<string>(@L)", "@T.add(@s)", "new Set(@M.keys())", "new Set([...@T.entries()].map(([$x]) => $x))"],
  whole: ["@sT"],
};

const records: Alternatives = {
  leaf: ["{ a: 1 } as Record<string, number>", "TABLE"],
  common: [
    "{ [@s]: @n, x: @n } as Record<string, number>",
    "{ ...@R, ...@R }",
    "Object.fromEntries(@M)",
    "Object.create(null) as Record<string, number>",
  ],
  whole: ["@sR"],
};

/** The productions of a container in the state, which is one of two fields or an alias of them. */
function container(sort: string, field: string, other: string, ...rare: readonly string[]): Alternatives {
  const self = `@${sort}`;
  return {
    leaf: [field, field, field, field, other],
    rare: [
      `@b ? ${self} : ${self}`,
      `identity(${self})`,
      `[${self}, ${self}][@i] ?? ${self}`,
      `({ inner: ${self} }).inner`,
      `(() => ${self})()`,
      ...rare,
    ],
  };
}

export const OBJECTS = {
  u: anything,
  e: entries,
  f: functions,
  c: meters,
  x: errors,
  z: untyped,
  y: bytes,
  N: numberLists,
  L: stringLists,
  E: entryLists,
  M: maps,
  T: sets,
  R: records,
  h: {
    leaf: ["new Shelf()", "this.shelf", "this.shelf", "this.shelf", "this.spare", "this.clerk.shelf"],
    rare: ["@h.bump(@k)", "@b ? @h : @h", "identity(@h)", "[@h, @h][@i] ?? @h", "new Shelf(@M)"],
  },
  sM: container(
    "sM",
    "this.counts",
    "this.rack.coats",
    "@sM.set(@k, @n)",
    'this["counts"]',
    "this.view",
    "@h.coats",
    "@h.view",
  ),
  sT: container("sT", "this.seen", "this.done", "@sT.add(@k)"),
  sR: container("sR", "this.scores", "this.rack.hats", "@h.hats"),
  sE: container("sE", "this.entries", "this.archive"),
  sN: container("sN", "this.lists", "this.lists"),
  sD: container("sD", "this.nested", "this.nested"),
  sG: container("sG", "this.members", "this.members", "@sG.add(@k)"),
  sV: container("sV", "this.votes", "this.votes"),
  sO: container("sO", "this.once", "this.once"),
  sH: container("sH", "this.highest", "this.highest"),
  sC: container("sC", "this.shares", "this.shares"),
};
