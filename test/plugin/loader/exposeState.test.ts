import { runInNewContext } from "node:vm";
import { transformSync } from "esbuild";
import { ts } from "ts-morph";
import { bindModule } from "../../../plugin/loader/bindModule.ts";

const run = (code: string): unknown => runInNewContext(`${code}\n;JSON.stringify(result)`);
const bind = (code: string): string => bindModule(code, "/module.js")?.code ?? code;

const COMPILERS: Record<string, (code: string) => string> = {
  "as written": (code) => code,
  minified: (code) => transformSync(code, { minifyWhitespace: true }).code,
  "lowered by esbuild": (code) => transformSync(code, { target: "es2021" }).code,
  "lowered by TypeScript": (code) => ts.transpile(code, { target: ts.ScriptTarget.ES2021 }),
};

const PROGRAMS = {
  "fields, methods and accessors": `class A { #a = 1; b = this.#a + 1; #c; #toString = (0, 5); static #s = 3;
    #m() { return this.#a++; } get #g() { return this.#c; } set #g(x) { this.#c = x; } async #w() {} *#i() { yield 1; }
    #f = function () { return this.b; }; #k = async () => 0; #d = Date;
    run() { [this.#g] = [this.#m()]; this.#c ??= 9; this.#w(); this.#k();
      return [this.#g, (this).#f(), this.#f?.(), A.#s, ...this.#i(), this.#toString, { ...this }]; } }
    var result = new A().run();`,
  "code without semicolons": `class A { #a
      #b = 2
      #m() { return this
        .#b }
      #f = () => 1
      run() { return [this.#a, this.#m(), this.#f()] }
      #z = 1}
    var result = new A().run()`,
  "tests for a member": `class A { #a; #m() {} static has(o) { return [#a in o, #m in o]; }
    static reads(o) { try { o.#a; return true; } catch { return false; } } } class B { #a; }
    var result = [A.has(Object.create(new A())), ...[new A(), new B(), {}].map((o) => [A.has(o), A.reads(o)])];`,
  "a subclass with the same names": `const Base = class A { #n = 1; #m() { return this.#n; } a() { return this.#m(); } };
    class A extends Base { #n = 2; #m() { return -this.#n; } b() { return this.#m(); } }
    var result = [new A().a(), new A().b()];`,
  "frozen instances": `class A { #n = 1; constructor() { Object.freeze(this); } a() { return ++this.#n; } }
    class B extends A { #n = 5; b() { return ++this.#n; } } var result = [new B().a(), new B().b(), new B().b()];`,
  "a mixin that is applied twice": `const mix = (B, n) => class extends B { #n = n; all() { return [this.#n, super.all?.()]; } };
    var result = new (mix(mix(Object, 1), 2))().all();`,
  "a subclass of Map": `class M extends Map { set(k, v) { return super.set(k, v + 1); } } const m = new M([[1, 2]]);
    var result = [[...m.set(2, 3)], m.size, m instanceof Map, Map.prototype.get.call(m, 1), String(m)];`,
};

describe.each(Object.entries(COMPILERS))("a module %s", (_, compile) => {
  it.each(Object.entries(PROGRAMS))("keeps the behaviour of %s", (_name, program) => {
    expect(run(bind(compile(program)))).toBe(run(program));
  });

  it("gives a field the same name for the log", () => {
    const program = 'class A { #n = 1; n() { return this.#n; } } var result = new A()["#private A"];';
    expect(run(bind(compile(program)))).toBe('{"$n":1}');
  });
});

it("keeps an optional chain, which TypeScript does not permit with a `#` member", () => {
  const program =
    "class A { #a = 1; #m() {} run(o) { return [o?.#a, o?.x.#m(), this?.#a]; } } var result = new A().run();";
  expect(run(bind(program))).toBe("[null,null,1]");
});
