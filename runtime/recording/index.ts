/** The entry file for the tools that read a recording of services. */
export { readRecording, RECORDING_VARIABLE } from "./recorder.ts";
export { idsIn, RECORDED_METHODS_VARIABLE, recordingsOf, type ServiceRecording } from "./serviceEntries.ts";
