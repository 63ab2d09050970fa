import * as nest from "@nestjs/common";
import { NEST_DECORATORS } from "../../../../plugin/core/library/decoratorRows.ts";

type Factory = (...args: unknown[]) => (...args: unknown[]) => unknown;

const OF_PARAMETERS = /^(Inject|Optional|Body|Param|Query|Headers)$/;
const OF_CLASSES = /^(Injectable|Controller|Module|Global|Catch)$/;
const ARGUMENTS: Readonly<Record<string, readonly unknown[]>> = { Module: [{}], Inject: ["token"], Version: ["1"] };

describe("the decorators of @nestjs/common", () => {
  it.each(NEST_DECORATORS.split(/\s+/))("%s leaves the class and its methods as they are", (name) => {
    class Subject {
      method(): void {}
    }
    const method = Object.getOwnPropertyDescriptor(Subject.prototype, "method");
    const shape = (): unknown => [Subject, Subject.prototype].map(Object.getOwnPropertyDescriptors);
    const before = shape();
    const descriptor = { ...method };
    const decorator = (Reflect.get(nest, name) as Factory)(...(ARGUMENTS[name] ?? []));
    const result = OF_CLASSES.test(name)
      ? decorator(Subject)
      : decorator(Subject.prototype, "method", OF_PARAMETERS.test(name) ? 0 : descriptor);
    expect([undefined, descriptor]).toContain(result);
    expect(descriptor).toEqual(method);
    expect(shape()).toEqual(before);
  });
});
