/** Function bodies whose translation must behave as V8 does. `log` records and returns its argument. Types may be wrong. */

const lines = (text: string): readonly string[] => text.split("\n").filter((line) => line !== "");

/** An object that logs its reads and writes. */
const SPY = `const spy = (n, v) => ({ get p() { log("get " + n); return v; }, set p(x) { log("set " + n); log(v = x); } });`;

const OPERATORS = "+ - * / % ** & | ^ << >> >>> && || ??".split(" ");
const OPERANDS = `[0, -0, 3, -2.5, NaN, "", "2", 2n, null, undefined, true, [1]]`;

const forPairs = (statement: string): string =>
  `for (const x of ${OPERANDS}) for (const y of ${OPERANDS}) try { ${statement} } catch (e) { log(e); }`;

export const CLASSES = lines(String.raw`
class A { x = log(1); y; constructor(a = log(2)) { log(3); } z = this.x + 1; } return new A();
class A { constructor(public a, private readonly b = log(a + 1)) { log(this); } c = log(7); } return new A(1);
class A { x = 1; y; constructor(public a, protected b) {} } return new A(1, 2);
class A { seen = log(this.a); constructor(public a) {} } return new A(1);
class A { set x(v) { log("setter"); } } class B extends A { x = 1; } return new B();
class A { x = 1; } class B extends A { x; } class C extends A { declare x: number; } return [new B(), new C()];
class A { constructor(...a) { log(a); } } class B extends A { y = log(this); } return new B(1, 2);
class A { a = log("a"); } class B extends A { b = log("b"); constructor(public p) { log(0); super(log(1)); log(this); } } new B(2);
class A {} class B extends A { constructor() { log(this); super(); } } new B();
class A {} class B extends A { constructor() {} } new B();
class A { constructor() { return { other: 1 }; } } class B extends A { x = 2; } return [new A(), new B()];
class A { constructor() { this.m(); } m() {} } class B extends A { x = 1; m() { log(this.x); } } new B().m();
class A { m(x) { return [this.v, x]; } get g() { return this.v; } } class B extends A { v = 4; f = () => super.m(1); m() { return [super.m(2), super["g"]]; } } return [new B().m(), new B().f()];
class A { static s() { return this.n; } } class B extends A { static n = 2; static t = super.s(); static s() { return super.s() + 1; } } return [B.t, B.s()];
class A { static a = log(1); static { var v = 2; let w = this.a; log([v, w, A.a]); } static b = () => this.a; } return A.b();
class A extends (log(0), Object) { [log("a")] = log(1); static [log("b")] = log(2); [log("c")]() {} } log(new A()); return new A();
const f = () => A; class A { static x = f(); }
class A { static make() { return new A(); } static one = A.make(); } return A.one instanceof A;
const C = class D { me() { return D; } }; return [new C().me() === C, new C().constructor === C];
new A(); class A {}
class A extends A {}
class A { ; } A();
class A extends (() => 1) {}
class A { m() {} get g() { return 1; } n = 1; set g(v) { log(v); } static get g() { return 2; } } const a = new A(); a.g = 5; for (const k in a) log(k); return [a.g, A.g];
class A { get g() { return 1; } } new A().g = 2;
class A { m() { return this; } } const { m } = new A(); log(m()); new m();
abstract class A { abstract x: number; abstract m(): void; n(a: string): void; n(a) { return a; } constructor(); constructor(a?) {} } return [new A(), "m" in new A(), new A().n(1)];
class E extends Error { code = 1; constructor(m) { super(m); } } try { throw new E("m"); } catch (e) { return [e.message, e.code, e instanceof E]; }
class M extends Map { first() { return [...this][0]; } } return new M([[1, 2]]).first();
const all = []; for (const k of ["a", "b"]) all.push(class { [k] = k; }); return all.map((C) => new C());
const x = 1; class A { y = x; i = class { z = this; [this.y] = 2; }; } return new (new A().i)();
class A { #x = 1; #m() { return this.#x++; } get #g() { return this.#m(); } run() { this.#x += 2; return [this.#g, this.#x, this["#x"]]; } } return [new A().run(), new A(), { ...new A() }];
class A { #x = 1; a() { return this.#x; } } class B extends A { #x = 2; b() { return this.#x; } } return [new B().a(), new B().b()];
class A { #x = 1; static has(o) { return #x in o; } static get(o) { return o.#x; } } log([A.has(new A()), A.has({}), A.get(new A())]); A.get({});
class A { static #n = 0; #x; static next() { return ++A.#n; } static put(o) { o.#x = log(1); } } log([A.next(), A.next()]); A.put({});
`);

export const BODIES: Readonly<Record<string, readonly string[]>> = {
  operators: [
    ...[...OPERATORS, "===", "!==", "==", "!=", "<", ">", "<=", ">="].map((op) => forPairs(`log(x ${op} y);`)),
    ...OPERATORS.map((op) => forPairs(`let v = x; const o = { v }; log([(v ${op}= y), v, (o.v ${op}= y), o]);`)),
    ...["!v", "-v", "+v", "~v", "typeof v", "void v", "v++", "v--", "++v", "--v"].map(
      (use) => `for (let v of ${OPERANDS}) try { log([${use}, v]); } catch (e) { log(e); }`,
    ),
    `return ["a" in { a: 1 }, 1 in [1], [] instanceof Array, (log(1), log(2)), log(0) ? log(3) : log(4)];`,
    `return log("a") in log(1);`,
    `const o = { a: 1, b: 2 }; return [delete o.a, delete (o["c"]), o];`,
    `delete Object.freeze({ a: 1 }).a;`,
  ],
  literals: [
    `return [1_000, 0x1f, 0o17, 0b11, .5, 1e21, 1e400, 1_0n, 0xffn, 0b1_1n, 0o7n, "\\u{1F600}\\n", true, null, undefined];`,
    "return [`a\\n${1}b${[2, 3]}${null}`, `plain\r\n`];",
    "const o = { toString: () => log('s'), valueOf: () => log('v') }; return `${o}${log(1)}` + o;",
    "return `${Symbol()}${log(1)}`;",
    ...lines(String.raw`
const f = () => /a[/]\/b/gi; return [f(), f() === f(), f().test("A//B")];
const a = 1; return { a, b: 2, "c d": 3, 1e3: 4, 0x10: 5, 7n: 6, [log("e")]: log(7), a: 8, m() { return 1; } };
return [0, ...new Set([1, 2]), ..."ab", log(3), ...[]];
const a = [1]; return [...a, a.push(2), ...a];
return [...log(1), log(2)];
return { a: 0, ...{ a: 1, get b() { return log(2); } }, ...null, ..."x", c: log(3) };
const o = { __proto__: { x: 1 }, y: 2 }; return [o, o.x, { a: 1, "__proto__": null }.toString, { __proto__: 1 }.toString];
const __proto__ = { x: 1 }; return [{ __proto__ }, { ["__proto__"]: __proto__ }, { __proto__() {} }];
const o = { get a() { return this.b; }, b: 1, set a(v) { this.b = v; } }; o.a = 5; return [o, o.a];
return { set a(v) { log(v); }, ...{ a: 1 } };
`),
  ],
  "evaluation order": lines(String.raw`
let a = 1; return [a + (a = 2), (a += a = 5), a++ + a++, a];
let k = "a"; const o = {}; o[k] = k = "b"; return o;
let o = { n: 1 }; const p = o; o.x = o = { n: 2 }; return [o, p];
let i = 0; const a = [1, 2, 3]; a[i++] += a[i++]; a[i++]++; return [a, i];
log(null)[log("k")] = log(1);
log(null)[log("k")] += log(1);
log(undefined).m(log(1));
log({}).m(log(1));
new (log(1))(log(2));
let f = (x) => 1; return f((f = () => 2));
const o = { m: () => 1 }; return o.m((o.m = () => 2));
${SPY} const o = spy("o", 1); o.p += log(2); o.p++; o.p ||= log(3); o.p &&= log(0); o.p ??= log(5); return (o.p = 9);
x = log(1); let x;
const f = (...a) => a; const a = [1]; return f(log(0), ...a, a.push(2), ...a);
Object.freeze({ a: 1 }).a = log(2);
"s".x = 1;
`),
  "optional chains": lines(String.raw`
for (const o of [null, undefined, 0, { a: { b: 1 } }]) log(o?.[log("a")]?.b);
const o = null; return [o?.a.b.c(log(1)), o?.a!.b, o?.(log(2)), o?.a![log(3)]!];
const o = null; return (o?.a).b;
const o = null; return (o?.a)?.b.c;
const o = { v: 1, m() { return this?.v; } }; return [o?.m(), o.m?.(), o?.["m"]?.(), o.n?.(log(1)), (o.m)(), (o.m as any)(), o.m!(), o?.m!(), (0, o.m)(), (o.m)?.()];
const o = { f: () => null }; return [o.f()?.x.y, o?.f()?.(), o.g?.().x];
const o = { a: { b: 1 } }; return [delete o?.a.b, delete o.c?.[log(1)], o];
return ({})?.a.b;
`),
  patterns: lines(String.raw`
const { a, b: c, d = log(4), e: { f } = { f: a }, [log("g")]: h, 0: z, ...rest } = { a: 1, b: 2, d: null, g: 3, i: 5, 0: 6 }; return [a, c, d, f, h, z, rest];
const [a, , b = log(2), [c] = [b], ...rest] = [1, 9, undefined, undefined, 5, 6]; return [a, b, c, rest];
const [a, b] = new Set([1]), [c, ...[d, e]] = "xyz", [[k, v]] = new Map([[1, 2]]); return [a, b, c, d, e, k, v];
const {} = null;
const [] = {};
const { ...r } = undefined;
const { [log("k")]: v } = null;
const { a = b, b } = { b: 1 };
let a = 1, b = 2; [a, b] = [b, a]; log([a, b]); return [({ a, b = 5, c: [a] = [7] } = { a: 3 }), a, b];
const o = {}; [log(o)[log("a")], o.b = log(2), ...o.c] = log([1, undefined, 3]); return o;
${SPY} const o = {}; ({ [log("p")]: log(o)[log("x")] = log("d"), ...log(o).r } = spy("s", undefined)); return o;
let k = "a"; const { [k]: x = (k = "b"), ...rest } = { b: 1, c: 2 }; return [x, rest];
var { a, b: [c] } = { a: 1, b: [2] }; var [a] = [c + a]; return a;
let a; [(a)] = [1]; ({ x: (a as any) = 2 } = {}); return a;
const o = {}; let a, b; for ([a, b = 3] of [[1], [2, 4]]) log([a, b]); for (o.k in { x: 1 }) log(o); for ({ a } of [{ a: 9 }]); return a;
try { throw { a: [1] }; } catch ({ a: [b], c = b + 1 }) { return [b, c]; }
const { length, 0: first } = "abc"; return [length, first];
`),
  functions: lines(String.raw`
return f(); function f() { return g(); function g() { return 1; } }
function f(a: string): 1; function f(a: number): 1; function f(a) { return a; } return f(2);
function f(this: any, a, b = a + log(1), { c } = { c: b }, ...[d, e]) { return [this, a, b, c, d, e]; } return [f(1), f.call(7, 1, null, undefined, 4)];
const f = function g(n) { return n ? n * g(n - 1) : 1; }; const g = 0; return f(4);
const f = function g(g) { return g; }, h = function k() { var k; return k; }; return [f(1), h()];
const o = { v: 1, m() { return [() => this.v, function () { return this; }]; } }; return o.m().map((f) => f());
function F(x) { this.x = x; } F.prototype.m = function () { return this.x; }; return new F(2).m();
new (() => 1)();
function f(a) { var a; log(a); var a = 2; return a; } return f(1);
const x = 1; function f(a = () => x) { const x = 2; return [a(), x]; } return f();
const x = 1; function f(a = x) { var x = 2; return [a, x]; } return f();
function f(a, g = () => a) { a = 2; return g(); } return f(1);
function counter() { let n = 0; return [() => ++n, () => n]; } const [a, b] = counter(), [c] = counter(); a(); a(); c(); return b();
const f = <T,>(x: T) => x; return (f<number>)(<number>1 satisfies number);
function f() { return; } return [f(), (() => {})()];
const undefined = 1, Math = { max: () => 2 }; return [undefined, Math.max(7)];
`),
  scopes: lines(String.raw`
log(v); { var v = 1; } if (false) { var w = 2; } return [v, w];
let a = 1; { let a = 2; { const a = 3; log(a); } log(a); } return a;
const a = 1; { log(a); const a = 2; }
{ log(typeof a); let a; }
const f = () => a; try { f(); } catch (e) { log(e); } const a = 1; return f();
const f = 1; { log(f()); function f() { return 2; } } return f;
for (let i = 0; i < 2; i++) { let a; var b; log([a, b]); a = b = i; }
const fs = []; for (let i = 0; i < 3; i++) { fs.push(() => i); if (i === 1) continue; } return fs.map((f) => f());
const fs = []; for (let i = 0, g = () => i; fs.push(() => i), i < 2; fs.push(() => i), i++) { fs.push(g); i += 0.5; } return fs.map((f) => f());
const fs = []; for (var i = 0; i < 2; i++) fs.push(() => i); for (const x of [1, 2]) fs.push(() => x); for (let k in { a: 1, b: 2 }) fs.push(() => k); return fs.map((f) => f());
const fs = []; let i = 0; while (i < 2) { const j = i++; fs.push(() => j); } return fs.map((f) => f());
const x = [1]; for (const x of x);
try { throw 1; } catch (e) { var e = 2; log(e); } return e;
type a = 1; interface b {} const a = 1, b = 2; debugger; ; return [a, b];
`),
  control: lines(String.raw`
for (const x of [0, 1, 2]) if (x === 0) log("a"); else if (x === 1) { log("b"); } else log("c");
let i = 0; do { if (++i === 2) continue; log(i); } while (log(i < 3)); do log("once"); while (false);
let i = 0; for (;;) if (++i > 2) break; for (i = 0; log(i) < 2; log(i++)) continue; while (i--) log(i);
a: for (const i of [1, 2, 3]) b: c: for (let j = 0; j < 3; j++) { if (j === 1) continue b; if (i === 1) continue a; if (i === 3) break a; log([i, j]); }
a: { log(1); b: { break a; } log(2); } a: if (true) break a; a: for (;;) { b: { break; } log(3); }
for (const x of [0, 1, 2, 3, "1", NaN]) switch (x) { case log(0): log("a"); case log(1): log("b"); break; default: log("d"); case log(2): log("c"); continue; case NaN: log("n"); }
let x = 1; switch (x) { case (x = 2): log("a"); case 1: log("b"); } switch (log(1)) {} switch (1) { case 2: log(2); }
switch (1) { case 0: let a = 1; case 1: log(f()); log(a); function f() { return 1; } }
for (const x of [0, 1]) switch (0) { case 0: if (x) break; log("a"); case 1: log("b"); }
const a = [1]; for (const x of a) if (x < 3) a.push(x + 1); const m = new Map([[1, 1], [2, 2]]); for (const [k] of m) { log(k); m.delete(2); } return a;
const o = { __proto__: { p: 1 }, b: 1, 1: 1, c: 1 }; for (const k in o) { log(k); delete o.c; } for (const k in null) log(k); for (var k in "ab") log(k);
for (const x of 1);
const it = { [Symbol.iterator]: () => ({ next: () => ({ value: 1 }), return: () => log({}) }) }; for (const x of it) break; for (const x of it) return x;
`),
  exceptions: lines(String.raw`
try { log(1); throw 2; } catch (e) { log(e); } finally { log(3); } try { null.x; } catch { log(4); }
try { throw 1; } finally { log(2); }
try { throw 1; } catch (e) { throw e + 1; } finally { log(3); }
let a = 1; try { return a; } finally { a = log(2); }
try { return log(1); } finally { return 2; }
try { throw 1; } finally { return 2; }
try { try { return 1; } catch { log("wrong"); } finally { log("once"); throw 2; } } catch (e) { log(e); }
for (const i of [0, 1, 2, 3]) try { try { if (i === 0) continue; if (i === 2) break; log("end"); } finally { log(i); } log("after"); } finally { log("outer"); }
const f = (i) => { a: for (;;) { try { if (i === 0) return "r"; if (i === 1) break a; if (i === 2) return; for (;;) break; throw i; } catch (e) { return e; } finally { log(i); } } return "out"; }; return [0, 1, 2, 3].map(f);
for (const i of [0, 1]) try { return i; } finally { if (i === 0) continue; }
try { return 1; } finally { a: try { return 2; } finally { break a; } }
const fs = []; for (const i of [0, 1]) try { if (i) break; } finally { const j = i; for (let k = 0; k < 2; k++) { if (k) break; fs.push(() => j); } } return fs.map((f) => f());
try { try { return 1; } finally { try { throw 2; } catch (e) { log(e); } finally { log(3); } } } finally { log(4); }
`),
  enumerations: lines(String.raw`
enum E { A, B, C = 10, D, "e f" = -1, G } return E;
enum E { A = "a", B = A, C = 1 << 2, D = C | 1, F, G = "abc".length } return E;
const enum E { A = 1, B } return [E.A, E.B];
enum E { A } enum E { B = A + 1 } return E;
`),
  classes: CLASSES,
};
