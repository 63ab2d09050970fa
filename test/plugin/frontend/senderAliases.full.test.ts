import { checkFixture } from "../../support/fixtures.ts";

it.each([
  ["Ref<Shop>", ["Shop"]],
  ["Ref<Shop> | Ref<Bank>", ["Bank", "Shop"]],
  ["Ref<Shop | Bank>", ["Bank", "Shop"]],
])("reads the senders from an alias of %s", (type, senders) => {
  const source = `import { On, Role, type Ref } from "riven";
    @Role({ external: true }) export abstract class Shop { abstract done(m: { id: string }): void; }
    @Role({ external: true }) export abstract class Bank { abstract done(m: { id: string }): void; }
    type Caller = ${type};
    @Role() export class Server { @On() ping(m: { id: string }, from: Caller): void { from.done(m); } }`;
  const { errors, schema } = checkFixture({ files: { "protocol.ts": source } });
  expect(errors.map(({ message }) => message)).toEqual([]);
  expect(schema?.roles["Server"]?.handlers["ping"]?.senders.toSorted()).toEqual(senders);
});
