import { BuiltProtocols } from "../../plugin/transformer/builtProtocols.ts";
import { verifyOutput } from "./verifyOutput.ts";

/** Shared by all builds in this process, such as a client build and a server build. */
export const verifiedProtocols = new BuiltProtocols((compiled) => verifyOutput(compiled).diagnostics);
