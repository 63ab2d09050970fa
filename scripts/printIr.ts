/** `npm run ir -- <folder> [function]`: prints the IR of a protocol. A constructor has the name of its class. */
import { resolve } from "node:path";
import { openProject } from "../plugin/internal.ts";
import { listIr } from "./lib/listIr.ts";

function fail(message: string): never {
  console.error(message);
  process.exit(2);
}

const [folder, name] = process.argv.slice(2);
if (folder === undefined || folder.startsWith("-")) fail("Usage: npm run ir -- <folder> [function]");
const opened = openProject(resolve(folder));
if (opened.diagnostics !== undefined) fail(opened.diagnostics.map(({ message }) => message).join("\n"));
const listings = listIr(opened.project, name);
if (listings.length === 0) fail(`${folder} has no such function. Name a method without its class.`);
console.log(listings.join("\n\n"));
