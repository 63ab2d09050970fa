/** An embedded system shares the built-ins with its application. */
import { leaveBuiltInsUnlocked } from "../../../runtime/host/builtIns.ts";
import { Stage } from "../parts/async/stage.ts";

leaveBuiltInsUnlocked();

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

it("lets the application use `__proto__`, and add a polyfill", () => {
  const stage = new Stage();
  expect([boldOf(), stage.read(boldOf), Reflect.get([], "__proto__")]).toEqual([1, 1, Array.prototype]);
  for (const builtIn of [Object, Function.prototype, Object.keys]) {
    Reflect.set(builtIn, "polyfill", 1);
    expect(stage.read((): unknown => Reflect.get(builtIn, "polyfill"))).toBe(1);
    expect(Reflect.deleteProperty(builtIn, "polyfill")).toBe(true);
  }
  expect(stage.failures).toEqual([]);
});

describe.each([{}, { isVolatile: true, tracksAll: false }])("with the options %j", (options) => {
  it.each([
    ["constructor", "x"],
    ["constructor", "keys"],
    ["constructor", "__proto__"],
    ["toString", "x"],
    ["constructor.prototype", "x"],
    ["constructor.prototype", "get"],
    ["constructor.constructor.prototype.call", "x"],
  ])("a write to %s.%s is undone, and its request rejected", (path, name) => {
    const stage = new Stage(options);
    const target = path.split(".").reduce((object, key) => Reflect.get(object, key) as object, {});
    const before: unknown = Reflect.get(target, name);
    stage.ask(() => Reflect.set(target, name, 1));
    expect(Reflect.get(target, name)).toBe(before);
    expect([stage.payloadsOf("answer@reply"), stage.stops]).toMatchObject([[{ error: {} }], []]);
  });
});
