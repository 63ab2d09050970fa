/** What a build exchanges with the process that tests a plain service on threads. */
import type { RecordedCall, RecordedInstance } from "../../../runtime/recording/index.ts";

/** The life of one instance. */
export interface ServiceRecording extends Omit<RecordedInstance, "role"> {
  readonly calls: readonly Pick<RecordedCall, "method" | "args" | "ids">[];
}

export interface ThreadTestJob {
  readonly name: string;
  /** The absolute path of the module that declares it. */
  readonly file: string;
  /** The text of an ES module like `rewritten/service.ts`. */
  readonly module: string;
  readonly recordings: readonly ServiceRecording[];
  /** False if the service may do real I/O, for which only its author can choose safe arguments. */
  readonly generates: boolean;
}

export interface ThreadTestReport {
  /** The absolute paths of the files that it has loaded. */
  readonly inputs: readonly string[];
  /** The numbers of calls whose results have been compared, without those under a second key. */
  readonly recorded: number;
  readonly generated: number;
  /** The methods that no call has got a result from. */
  readonly neverReturned: readonly string[];
  /** Why the service has not started, or could not be loaded. */
  readonly failure?: string | undefined;
  readonly difference?: Difference | undefined;
}

export interface Difference {
  readonly method: string;
  /** The calls so far, as source text. The last one has differed. */
  readonly calls: readonly string[];
  readonly onOne: string;
  readonly onTwo: string;
}
