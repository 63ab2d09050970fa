import { withoutPreloads } from "../../decorators/nodeOptions.ts";

const YARN = '--require "/my app/.pnp.cjs" --experimental-loader file:///my%20app/.pnp.loader.mjs';

it.each([
  ["-r dotenv/config --import=./agent.mjs --no-warnings", "--no-warnings"],
  ['--title shop --require "./my \\" agent.cjs" --max-old-space-size=99', "--title shop --max-old-space-size=99"],
  ['"--import=./my agent.mjs"  --experimental_loader  hooks --inspect-brk=9230 -C dev', "-C dev"],
  [`${YARN} --loader ts-node/esm`, YARN],
])("removes the preloads of %s", (given, kept) => {
  expect(withoutPreloads({ NODE_OPTIONS: given, HOME: "/" })).toEqual({ NODE_OPTIONS: kept, HOME: "/" });
});
