/** An embedded system shares the built-ins with its application. */
import { takeThread } from "../../../runtime/state/owner.ts";
import { Stage } from "../parts/async/stage.ts";
import { Stage as DurableStage } from "./probe.ts";

/** Builds a style as chalk 2 and `@colors/colors` do. */
function boldOf(): unknown {
  const builder = (): void => undefined;
  Reflect.set(
    builder,
    "__proto__",
    Object.assign(() => undefined, { bold: 1 }),
  );
  return Reflect.get(builder, "bold");
}

describe.each([{}, { isVolatile: true, tracksAll: false }])("with the options %j", (options) => {
  it.each([
    ["constructor", "x"],
    ["constructor", "keys"],
    ["constructor", "__proto__"],
    ["__proto__", "x"],
    ["__proto__", "toString"],
    ["toString.__proto__", "x"],
    ["list.__proto__", "x"],
    ["list.length.__proto__", "toFixed"],
    ["constructor.name.__proto__", "x"],
    ["toString", "x"],
    ["constructor.prototype", "x"],
    ["constructor.prototype", "get"],
    ["constructor.constructor.prototype.call", "x"],
  ])("a write to %s.%s is undone, and its request rejected", (path, name) => {
    const stage = new Stage(options);
    const target = path
      .split(".")
      .reduce<object>((object, key) => Reflect.get(Object(object) as object, key) as object, { list: [] });
    const before: unknown = Reflect.get(target, name);
    stage.ask(() => Reflect.set(target, name, {}));
    expect(Reflect.get(target, name)).toBe(before);
    expect([stage.payloadsOf("answer@reply"), stage.stops]).toMatchObject([[{ error: {} }], []]);
  });
});

it.each([0, 20])("logs a value under the key __proto__ of a durable record with %i other entries", (others) => {
  const stage = new DurableStage();
  stage.ask((node) => Array.from({ length: others }, (_, n) => (node.record[n] = {})));
  stage.ask((node) => void (node.record["__proto__"] = { x: 1 }));
  const recovered = new DurableStage(undefined, {}, stage.records);
  expect(recovered.ask((node) => Object.entries(node.record).slice(others))).toEqual([["__proto__", { x: 1 }]]);
});

// The last case changes the thread for good.
it.each(["application", "worker"] as const)("lets the code of the %s use `__proto__`, and add a polyfill", (owner) => {
  if (owner === "worker") takeThread(owner);
  const stage = new Stage();
  expect([boldOf(), stage.read(boldOf), Reflect.get([], "__proto__")]).toEqual([1, 1, Array.prototype]);
  for (const builtIn of [Object, Function.prototype, Object.keys]) {
    Reflect.set(builtIn, "polyfill", 1);
    expect(stage.read((): unknown => Reflect.get(builtIn, "polyfill"))).toBe(1);
    expect(Reflect.deleteProperty(builtIn, "polyfill")).toBe(true);
  }
  expect(stage.failures).toEqual([]);
});
