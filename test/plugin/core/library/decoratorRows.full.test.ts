import * as nest from "@nestjs/common";
import * as transformer from "class-transformer";
import * as validator from "class-validator";
import { DTO_DECORATORS, NEST_DECORATORS } from "../../../../plugin/core/library/decoratorRows.ts";
import { checkFixture } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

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

describe.each([...DTO_DECORATORS])("the decorators of %s", (specifier, names) => {
  it("leave the class and their arguments as they are", () => {
    for (const name of names.split(/\s+/)) {
      class Subject {
        value = 1;
      }
      const args = [{ each: true }, { groups: ["a"] }, { message: "wrong" }];
      const shape = (): unknown => [
        name,
        structuredClone(args),
        [Subject, Subject.prototype].map(Object.getOwnPropertyDescriptors),
      ];
      const before = shape();
      const factory = Reflect.get(specifier === "class-validator" ? validator : transformer, name) as Factory;
      expect(factory(...args)(Subject.prototype, "value")).toBeUndefined();
      expect(shape()).toEqual(before);
    }
  });
});

it.each([
  ["@IsIn(KINDS)", []],
  ["@IsIn(KINDS) @Validate()", []],
  ["@IsIn(KINDS) @ValidateIf((dto: Dto) => KINDS.includes(dto.kind))", []],
  ["@ValidateIf((dto: Dto) => KINDS.push(dto.kind))", [expect.anything()]],
  ["@IsIn(KINDS, { message: (failure: any) => failure.constraints[0].pop() })", [expect.anything()]],
  ["@Validate(KINDS)", [expect.stringContaining("`inert`")]],
])("lets a handler use a constant beside `%s`, unless that may change it", (decorators, helps) => {
  const top = `import { IsIn, Validate, ValidateIf } from "class-validator";
    export const KINDS = ["a"]; export class Dto { ${decorators} kind = "a"; }`;
  const members = "@Ask() has(m: { id: string }): boolean { return KINDS.includes(m.id); }";
  const { files } = serverFixture(members, '{ main: { by: "id", into: 2 } }', top);
  const declarations = 'declare module "class-validator" { export const IsIn: any, Validate: any, ValidateIf: any; }';
  const { errors } = checkFixture({ files: { ...files, "packages.d.ts": declarations } });
  expect(errors.map(({ code, help }) => [code, help])).toEqual(helps.map((help: unknown) => ["RVN315", help]));
});
