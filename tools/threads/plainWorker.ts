/** The entry of a worker that runs a plain service from the application's own modules. */
import { runPlain } from "../../runtime/threads/plain/runPlain.ts";
import type { PlainService } from "../../decorators/plainService.ts";
import type { BuiltServices } from "../../runtime/entry/index.ts";
import { importApplication, PROGRAM } from "./importApplication.ts";

const { built } = await importApplication();
await runPlain((built as BuiltServices).plain?.[PROGRAM.plain ?? ""] as PlainService);
