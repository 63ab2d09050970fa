import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { lookupsOfImport } from "../../../plugin/link/lookups.ts";

it("takes no file URL for a package, whose settings would be checked after each edit of the application", () => {
  const folder = resolve("src");
  expect(lookupsOfImport(pathToFileURL(resolve(folder, "chat.ts")).href, folder)).toEqual([]);
  expect(lookupsOfImport("zod", folder)).toContain(resolve("node_modules/zod/package.json"));
});
