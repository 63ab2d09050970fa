/** A workload in which most commands fail measures the code that refuses them, and says nothing about the protocol. */
import { UsageError } from "../../usageError.ts";
import type { Profile } from "./measurements.ts";

/** A real workload has some rejected requests. Above this share, the result would be the cost of an error. */
export const MOST_FAILURES = 0.5;

export class FailedWorkload extends UsageError {}

/** @throws FailedWorkload when most commands of a profile threw, were rejected or got no answer. */
export function requireSuccess({ failures, hasGeneratedClients }: Profile): void {
  const { rejected, error, unanswered, ignored, ignoredBy } = failures;
  // A one-way handler that throws also leaves its command unanswered, and that command counts once.
  const failed = Math.min(1, Math.max(unanswered, rejected + ignored));
  if (failed <= MOST_FAILURES) return;
  const share = `Most commands of the profile failed: ${String(Math.round(100 * failed))} %.`;
  const driver = hasGeneratedClients
    ? "Generated clients know only the types of the messages. Write a driver in bench.ts that sends"
    : "Change the driver in bench.ts or run.ts, so that it sends";
  const more = "node_modules/riven/docs/guides/optimize.md#describe-the-workload shows how.";
  if (error !== undefined && 2 * rejected >= failed)
    throw new FailedWorkload(
      `${share} The most common cause: ${error}`,
      `If that error is a bug, fix it. Otherwise the commands are invalid. ${driver} valid ones. ${more}`,
    );
  if (ignoredBy !== undefined && 2 * ignored >= unanswered)
    throw new FailedWorkload(
      `${share} They got no answer, because ${ignoredBy} returned without writing or sending anything.`,
      `${driver} commands that this handler accepts, to the node that accepts them. ${more}`,
    );
  throw new FailedWorkload(
    `${share} They were handled, but got no answer within two seconds of the profile's clock.`,
    "A command completes when a handler of the driver returns the id that request() returned. Check that the protocol " +
      `reaches its reply, and that the ids match. For a command without a reply, request() returns nothing. ${more}`,
  );
}
