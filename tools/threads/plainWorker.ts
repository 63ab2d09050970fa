/** The entry of a worker that runs a plain service from the application's own modules. */
import { runPlain } from "../../runtime/threads/plain/runPlain.ts";
import type { PlainService } from "../../decorators/plainService.ts";
import type { BuiltServices } from "../../runtime/entry/index.ts";
import { importApplication } from "./importApplication.ts";

const { built, program } = await importApplication();
await runPlain((built as BuiltServices).plain?.[program.plain ?? ""] as PlainService);
