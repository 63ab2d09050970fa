/** The entry file for the tools that read a recording of services. */
export { readRecording, RECORDING_VARIABLE } from "./recorder.ts";
export {
  type HandleAnswer,
  type Handles,
  idsIn,
  printQuestion,
  type RecordedSignatures,
  RECORDED_METHODS_VARIABLE,
  recordingsOf,
  type ServiceRecording,
} from "./serviceEntries.ts";
