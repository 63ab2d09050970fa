/** The productions of statements. See production.ts for the notation. */
import { NEWER_STATEMENTS } from "./newerMembers.ts";
import { each, TYPES, type Alternatives } from "./production.ts";

const declare = (keyword: "const" | "let", sorts: string): readonly string[] =>
  each(sorts, (sort) => {
    const type = TYPES[sort as keyof typeof TYPES];
    const visible = `@S<x${keyword === "let" ? "=" : ":"}${sort}>`;
    return `${keyword} $x: ${type} = @${sort}; ${visible} ${visible}`;
  });

const SENDS = ["from.reply({ site: $site, value: @u });", "from.reply({ site: $site, value: @n });"];

const WRITES = [
  ...[
    "@sM.set(@k, @n);",
    "@sM.set(@k, (@sM.get(@k) ?? 0) + 1);",
    "@sM.delete(@k);",
    "@sT.add(@k);",
    "@sT.delete(@k);",
    "@sR[@k] = @n;",
    "delete @sR[@k];",
  ],
  ...[
    "@sE.set(@k, @e);",
    "@sE.delete(@k);",
    "@sN.set(@k, @N);",
    "@sD.set(@k, @M);",
    "@e.count += @n;",
    "@e.name = @s;",
    "@N.push(@n);",
    "@M.set(@s, @n);",
  ],
  ...["@sG.add(@k);", "@sV.add(@k, @s);", "@sH.at(@k).merge(@n);", "@sC.at(@k).add(@s, @n);"],
  ...["@h.bump(@k);", "@h.put(@k, @n);", "this.itemOf(@k).raise(@n);"],
  ...["@=n = @n;", "@=k = @k;", "@=n += @n;", "@=e = @e;"],
];

const EXITS = [
  "return@=void;",
  "return@=number @n;",
  "break@=loop;",
  "continue@=loop;",
  "break @=label;",
  "continue @=label;",
];

/** Wraps statements in an async function that is not awaited, and that the handler's later statements race with. */
const spawn = (body: string): string => `(async () => { ${body} })().catch(() => {}); @S`;
const SLEEP = "await new Promise((done) => setTimeout(() => done(0), @i));";
const LATER = `handled((async ($a: Entry) => { ${SLEEP} @S<void,a:e> return $a; })(@e))`;

const CONTINUATIONS = [
  "setTimeout(() => { @S<void> }, @i).unref().ref().refresh(); @S",
  "let $x = @k; const $y = @e; setTimeout(() => { @S<void,x=k,y:e> }, @i); @S<x=k,y:e> @S<x=k,y:e>",
  "const $t = setTimeout(($x: string) => { @S<void,x:k> }, @i, @k); @S if (@b) clearTimeout($t); else if (@b) $t.close();",
  "let $i = 0; const $t = setInterval(() => { if ($i++ > 0) clearInterval($t); @S<void> }, 1); @S",
  "const $t = setImmediate(() => { @S<void> }); @S if (@b) clearImmediate($t);",
  'const $t = setTimeout(() => { @S<void> }, @i); if ("unref" in $t) { @S }',
  "let $i = 0; const $t = setTimeout(() => { if ($i++ === 0) $t.refresh(); @S<void> }, 1); @S",
  "queueMicrotask(() => { @S<void> }); @S",
  "const $k = @k; this.callbacks.set($k, ($x) => { @S<number,x:n,k:k> return @n<x:n>; }); @S const $y = this.callbacks.get($k)!(@n); this.callbacks.delete($k); @S<y:n>",
  "Promise.resolve(@e).then(($x) => { @S<void,x:e> }).finally(() => { @S<void> }).catch(() => {}); @S",
  "Promise.reject(@e).then(() => {}, ($x: Entry) => { @S<void,x:e> }).catch(() => {}); @S",
  "let $r = (_: Entry): void => {}; new Promise<Entry>((done) => { $r = done; }).then(($x) => { @S<void,x:e> }).catch(() => {}); @S $r(@e);",
  `const $y = @e; (async ($x: Entry) => { ${SLEEP} @S<void,x:e> })($y).catch(() => {}); @S<y:e>`,
  ...[
    `@S<void> ${SLEEP} @S<void>`,
    "const $x = await (async ($y: string) => { await 0; return @k<y:k>; })(@k); @S<void,x:k>",
    `let $x = @k; try { @S<void,x=k> ${SLEEP} if (@b) throw @e; @S<void,x=k> } catch { @S<void,x=k> }`,
    `const $x = await (async () => ${LATER})(); @S<void,x:e>`,
    "try { await (async () => { @S<void> })().then(async () => Promise.reject(@x)); } catch ($y) { if ($y instanceof Failure) { @S<void,y:x> } }",
    `for await (const $x of [${LATER}]) { @S<void,x:e> }`,
    ...each("Promise.all( quorum(1,", (call) => `for (const $x of await ${call}[${LATER}, @e])) { @S<void,x:e> }`),
    ...("try" in Promise ? ["const $x = await Promise.try(($y) => @e<y:k>, @k); @S<void,x:e>"] : []),
    ...each("race any", (name) => `const $x = await Promise.${name}([${LATER}, @e]); @S<void,x:e>`),
    `const [$y] = await Promise.allSettled([${LATER}]); if ($y.status === "fulfilled") { const $x = $y.value; @S<void,x:e> }`,
  ].map(spawn),
];

/** Evaluate similar expressions twice, so that the value oracle notices if the analysis takes the results to be equal. */
export const PROBES = [
  "const $x = @E; void [$x[0]?.name, $x[1]?.name, $x[2]?.name, $x.at(-1)?.name, $x[@i]?.name, $x.length]; @S<x:E>",
  "const $x = @E; let $y: Entry | undefined; for (const $z of $x) $y ??= $z; void [$y?.count, $x.find(() => true)?.count, $x.pop()?.count, $x.pop()?.count];",
  ...each(
    "N L",
    (sort) =>
      `const $x = @${sort}; void [$x[0], $x[1], $x[-1], $x.length]; @S<x:${sort}> void [$x[0], $x[1], $x[-1], $x.length];`,
  ),
  ...each(
    "E N L R e",
    (sort) =>
      `const $x = @${sort}, $y = [...[$x]]; void [JSON.stringify($y)]; @S<x:${sort}> @S<x:${sort}> void [JSON.stringify($y)];`,
  ),
  ...each(
    "M T",
    (sort) =>
      `const $x = @${sort}; void [$x.has("a"), $x.has("b"), $x.size]; @S<x:${sort}> void [$x.has("a"), $x.size, [...$x].join()];`,
  ),
  "const $x: Entry[] = []; for (const $y of @E) { /**/ void [$x[0]?.name, $x[1]?.name]; $x.push(@e<y:e>); } void [$x[0]?.name, $x[1]?.name];",
  "const $x: Entry[] = []; try { $x.push(@e, @e); @S<x:E> throw 0; } catch { void [$x[0]?.name, $x[1]?.name, $x.length]; }",
  "const $f = ($x: Entry) => @u<x:e>, $y = @E; void [$y[0] && $f($y[0]), $y[1] && $f($y[1])];",
  "const $x = @x, $y = @x; void [$x.code, $x instanceof Missing]; @S<x:x,y:x> if (@b) Object.setPrototypeOf(@x<x:x,y:x>, Expired.prototype); from.reply({ site: $site, value: [$x.code, $y.keyFor(@k), $x instanceof Expired] });",
  "const $x = @z, $y = @z<x:z>; void [$x[0], $y[0], $y.length]; @S<x:z,y:z> from.reply({ site: $site, value: [$x[0], $y[0], $y.length, $x === $y, Array.isArray($y)] });",
  // These send their results, so that the footprint oracle notices a missing dependence.
  "let $x = @n; for (const $y of @N) { /**/ $x += $y; } from.reply({ site: $site, value: $x });",
  "let $x = @b; for (let $i = 0; $i < 2; $i++) { /**/ if (@b) $x = @b; } if ($x) from.reply({ site: $site, value: 0 });",
  "const $x = new Date(0), $y = new Date(0); from.reply({ site: $site, value: (@b ? $x : $y) === $x });",
  "const $f = ($x: number) => @u<x:n>; void [$f(0)]; @S void [$f(0), $f(1)];",
  "const $f = ($x: boolean) => new ($x ? Meter : class { total = 0; add(): number { return -1; } })(1); void [$f(@b).add(1), $f(@b).add(1)];",
];

export const STATEMENTS: Alternatives = {
  leaf: [";", ...SENDS, ...SENDS, ...SENDS, ...WRITES],
  common: [
    ...[
      "@S @S",
      "@S @S",
      "@S @S @S",
      "if (@b) { @S }",
      "if (@b) { @S }",
      "if (@b) { @S } else { @S }",
      ...EXITS.map((exit) => `if (@b) ${exit} @S`),
    ],
    "@sO.do(@k, () => { @S<void> });",
    ...declare("const", "k n e N"),
    ...declare("let", "k n"),
    ...["for (const $x of @N) { /**/ @S<loop,x:n> }", "for (const $x of @L) { /**/ @S<loop,x:s> }"],
  ],
  rare: [
    ...declare("const", "s b u f c h x z y L E M T R sM sT sR sE sN sD sG sV sH"),
    ...declare("let", "s b g e h x N sM"),
    ...each("s k b h x N sM", (sort) => `@=${sort} = @${sort};`),
    ...each("-= *= /= %= **= <<= >>= >>>= &= |= ^= ||= &&=", (operator) => `@e.count ${operator} @n;`),
    ...[
      "@sR[@k] = (@sR[@k] ?? 0) + @n;",
      "@sR[@k]! += @n;",
      "@sR[@k] ??= @n;",
      "@e.count++;",
      "--@e.count;",
      "@e.tags = @L;",
      "@e.note = @s;",
      "delete @e.note;",
      "{ const $o = { n: 0 }; if (@b) Object.freeze($o); $o.n = 1; }",
      "@L.push(@s, @s);",
    ],
    ...[
      "@N[@i] = @n;",
      "@N.length = @i;",
      "@N.unshift(@n);",
      "@N.splice(@i, @i, @n);",
      "@N.push(...@N);",
      "@E.push(@e);",
      "@E[@i] = @e;",
      "@R[@s] = @n;",
      "delete @R[@s];",
    ],
    ...[
      "@M.delete(@s);",
      "@M.clear();",
      "@T.clear();",
      "@T.add(@s);",
      "@y[@i] = @n;",
      "@z[@i] = @n;",
      "@y.set(@N, @i);",
      "@c.total = @n;",
      "@sN.get(@k)?.push(@n);",
      "@sD.get(@k)?.set(@s, @n);",
    ],
    ...[
      "Object.assign(@R, @R);",
      "void @u;",
      "@f(@n);",
      "@b && @sT.add(@k);",
      "this.bump(@k);",
      "this.bump(@k, @n);",
      "debugger;",
      "{ @S }",
      "type $t = number; interface $u { x: $t }",
    ],
    "@sG.merge([@k, @k]);",
    "const $y = @sE.get(@k); if ($y?.name === @s) { const $x = $y!; @S<x:e> } else { @S }",
    "const $y = @sN.get(@k); if (!$y?.length) { @S } else { @S<y:N> }",
    "if (!@sE.has(@k)) @sE.set(@k, @e);",
    "if (@n > (@sM.get(@k) ?? 0)) @sM.set(@k, @n);",

    ...NEWER_STATEMENTS,
    "const $x = new WeakSet(@E), $y = @e; if ($x.add(@e).has($y)) { @S<y:e> } else if ($x.delete($y)) { @S }",

    // Logs and counters.
    ...each("log info warn error debug trace", (name) => `console.${name}(@k, @n);`),
    "logger.info(@s, @u);",
    "if (@b) console.log(@sM.size, this.hits);",
    "this.hits++;",
    "this.metrics.seen += @n;",
    "if (++this.hits % 2 === 0) logger.warn(this.metrics, @sM.get(@k));",
    "this.metrics.most = Math.max(this.metrics.most, @sM.size);",
    "if (this.hits > 0) { @S }",
    "from.reply({ site: $site, value: this.metrics.seen });",

    // Sends, journals and timers.
    "this.trail.append({ site: $site, value: @u });",
    "this.alarms.due.set(10, @k);",
    "this.alarms.due.clear(@k);",
    "this.clients.at(@s).notice({ site: $site, value: @u });",
    "for (const $x of this.clients) { $x.notice({ site: $site, value: @u }); }",
    "{ const value = @u, $x = { site: $site, value }; @S from.reply($x); }",
    "const $x = @b ? from : this.clients.at(@s); $x.notice({ site: $site, value: @u });",

    // Patterns.
    "const { name: $x, count: $y, note: $z = @s } = @e; @S<x:s,y:n,z:s>",
    "const { k: $x, entry: { tags: $y }, ...$z } = m; @S<x:k,y:L,z:u>",
    "const { [@k]: $x = @n } = @sR; @S<x:n>",
    "const { [@s]: $x, ...$y } = @R; @S<x:u,y:R>",
    "const [$x = @n, , ...$y] = @N; @S<x:n,y:N>",
    "const [$x, $y] = [@k, @e]; @S<x:k,y:e>",
    "const [$x = @s] = @T; @S<x:s>",
    "const { counts: $x, seen: $y } = this; @S<x:sM,y:sT>",
    "const { put: $f } = @h; @S $f(@k, @n);",
    "const $x = this; $x.counts.set(@k, @n);",
    "const $x = { key: @k }; const $y = $x; if (@b) $y.key = @k; const $z = $x.key; @S<z:k>",
    "[@=k, @=k] = [@k, @k];",
    "[@sR[@k], @e.count = @n] = [@n, @N[0]];",
    "({ count: @sR[@k], name: @e.name } = @e);",
    "var $x: number = @n; @S<x=n>",
    "let $x: string | undefined; if (@b) $x = @k; const $y = $x ?? @k; @S<y:k>",

    // Loops.
    "for (let $i = 0; $i < @i; $i++) { /**/ @S<loop,i:i> }",
    "for (let $i = 0, $x = @k; $i < 3; $i++, $x = @k<x:k>) { /**/ @S<loop,i:i,x:k> }",
    "let $x = @k, $y = @k, $z = @k; for (const $i of [0, 1, 2]) { @S<loop,x:k,i:i> $x = $y; $y = $z; }",
    "let $i = 0; while ($i++ < 2 && @b) { /**/ @S<loop,i:i> }",
    "let $i = 0; do { /**/ @S<loop,i:i> } while (++$i < @i);",
    "let $i = 0; for (;;) { /**/ if ($i++ > 1) break; @S<loop> }",
    "for (const $x of [@k, @k]) { @S<loop,x:k> }",
    "for (const $x of @E) { /**/ @S<loop,x:e> }",
    "for (const $x of @T) { /**/ @S<loop,x:s> }",
    "for (const $x of @s) { /**/ @S<loop,x:s> }",
    "for (const [$x, $y] of @M) { /**/ @S<loop,x:s,y:n> }",
    "for (const [$x, $y] of @M.entries()) { /**/ @S<loop,x:s,y:n> }",
    "for (const [$x, $y] of Object.entries(@R)) { /**/ @S<loop,x:s,y:n> }",
    "for (const $x in @R) { /**/ @S<loop,x:s> }",
    "for (@=k of @L) { /**/ @S<loop> }",
    "$l: for (const $x of @N) { for (const $y of [0, 1]) { /**/ @S<loop,l:label,x:n,y:i> } @S<loop> }",
    "$l: { if (@b) break $l; @S }",
    ...each("N y", (sort) => `@${sort}.forEach(($x, $i) => { /**/ @S<void,x:n,i:i> });`),
    "@E.forEach(($x, $i, $all) => { /**/ @S<void,x:e,i:i,all:E> });",
    "@M.forEach(($y, $x) => { /**/ @S<void,x:s,y:n> });",
    "@T.forEach(($x) => { /**/ @S<void,x:s> });",
    "const $all: (() => void)[] = []; for (let $i = 0; $i < 2; $i++) $all.push(() => { @S<void,i:i> }); for (const $x of $all) $x();",

    // Branches and exceptions.
    'switch (@s) { case "a": { @S } case "b": { @S break; } default: { @S } }',
    "switch (@n) { case @n: if (@b) break; { @S } default: { @S } case 2: { @S } }",
    ...EXITS.map((exit) => `if (@b) { @S ${exit} }`),
    "if (@b) throw new Error(@s); @S",
    "if (@n > 1) throw @e;",
    "try { @S } catch { @S }",
    "try { @S if (@b) throw @e; @S } catch ($y) { if (!($y instanceof Error)) { const $x = $y as Entry; @S<x:e> } }",
    "try { @S if (@b) throw new Refusal(@n); @S } catch ($y) { if (!($y instanceof Refusal)) throw $y; const $x = $y.code; @S<x:n> }",
    "if (@b) throw @x; @S",
    "this.faults.set(@k, @x);",
    "try { @S if (@b) throw @x; @S } catch ($y) { if ($y instanceof Missing) { @S<y:x> } else if ($y instanceof Failure) { @S<y:x> } }",
    "try { if (@b) throw @x; } catch ($y) { if ($y instanceof Failure) { const $x = $y.all.filter(($z) => @b<z:n>).map(($z) => @n<z:n>); @S<x:N> } }",
    "try { @S if (@b) throw { all: @z }; } catch ($y: any) { const $x = $y.all.map(($z: number) => @n<z:n>); @S<x:z> }",
    "Object.setPrototypeOf(@x, Missing.prototype);",
    "try { const $x = @k; } catch { @S } @S",
    "try { @S } finally { @S }",
    "try { @S } catch { @S } finally { @S }",

    ...CONTINUATIONS,

    // Functions.
    "const $f = ($x: string): void => { @S<void,x:k> }; $f(@k); @S $f(@k);",
    "$f(@k); function $f($x: string, $y: number = @n<module,x:k>): void { @S<module,void,x:k,y:n> }",
    "this.$f(m, from, @k); this.$f(m, from, @k); @@member private $f(m: Message, from: Ref<Client>, $x: string): void { @S<member,void,x=k> }",
    "this.$f(m, from, @e); @@member private $f(this: this, m: Message, from: Ref<Client>, $x: Entry): void { @S<member,void,x:e> }",
    "this.$f(m, from); @@member private readonly $f = (m: Message, from: Ref<Client>): void => { @S<member,void> };",
    "$f(@sM, @k); @@module function $f($x: Map<string, number>, $y: string): void { $x.set($y, @n<module,y:k>); }",
    "$f(@N); @@module const $f = ($x: number[]): void => { @S<module,void,x:N> };",
    "const $x = { set key($y: string) { @S<module,void,y:k> } }; $x.key = @k;",
  ],
  whole: [
    ...[
      "this.total += @n;",
      "this.total = @n;",
      "this.total++;",
      "this.last = @s;",
      "this.open = @b;",
      "this.stats.hits++;",
      "this.stats = { hits: @n, owner: @s };",
    ],
    ...[
      "this.current = @e;",
      "this.queue = @N;",
      "this.queue.push(@n);",
      "this.log.push(@e);",
      "this.counts = @M;",
      "@sM.clear();",
      "this.limit = @n;",
      "this.doubled = @n;",
      "@h.step = @n;",
      "@h.coats = @M;",
      "this.spare = @h;",
    ],
    "for (const [$x, $y] of @sE) { /**/ @S<loop,x:k,y:e> }",
    "for (const $x of @sN.values()) { /**/ @S<loop,x:N> }",
  ],
};
