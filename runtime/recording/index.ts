/** The entry file for the tools that read a recording of calls. */
export { readRecording, RECORDING_VARIABLE } from "./recorder.ts";
export {
  type HandleAnswer,
  idsIn,
  printQuestion,
  type RecordedCall,
  type RecordedInstance,
  type RecordedSignatures,
  RECORDED_METHODS_VARIABLE,
  type TestRecording,
  testsIn,
} from "./callEntries.ts";
export { findMisfit } from "./findMisfit.ts";
export { decodeValue, encodeValue } from "./recordedValues.ts";
