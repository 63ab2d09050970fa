import { rmSync } from "node:fs";
import { schemaOfFolder } from "../../../../plugin/frontend/schema/deriveSchema.ts";
import { classTestsOf } from "../../../../runtime/wire/codec/payloadRules.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

const FILES = {
  "packages.d.ts": `declare module "class-transformer" { export function Expose(options?: object): PropertyDecorator; }`,
  "protocol.ts": `import { Expose } from "class-transformer";
    import { Ask, Role } from "riven";
    export class Signup { @Expose() name = ""; }
    export class Grouped { @Expose({ groups: ["staff"] }) salary = 0; }
    @Role() export class Users { @Ask() add(m: { name: string }): string { return m.name; } }`,
};

class Signup {
  name = "";
}
class Grouped {
  salary = 0;
}
class Entity {
  password = "";
}

it("admits as input under legacy decorators only the classes that it has read, and that hide nothing", () => {
  const root = writeTemporaryProject(FILES, { experimentalDecorators: true });
  try {
    const { isInput } = classTestsOf(schemaOfFolder(root));
    expect([Signup, Grouped, Entity].filter(({ prototype }) => isInput(prototype))).toEqual([Signup]);
  } finally {
    rmSync(root, { recursive: true });
  }
});
