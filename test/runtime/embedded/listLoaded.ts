/** A program that decides one ballot of the rewritten voting sample, and prints the URLs of all loaded scripts. */
import { Session } from "node:inspector";
import { start } from "riven/runtime";
import { Client, Leader } from "../../../samples/voting/protocol.ts";
import rewritten from "../../../samples/voting/rewritten/index.ts";
import system from "../../../samples/voting/run.ts";

// The test of the package bundles this program, and runs it away from its sources.
const voting = await start({ system, rewritten: { ...rewritten, sources: undefined } });
const ballot = { id: "b", payload: new Uint8Array(1) };
await voting.connect(Client).call(Leader, "leader", "propose", ballot, { answers: ["decided"], by: "id" });
await voting.stop();

const urls: string[] = [];
const session = new Session();
session.connect();
session.on("Debugger.scriptParsed", ({ params }) => urls.push(params.url));
session.post("Debugger.enable");
session.disconnect();
console.log(urls.join("\n"));
