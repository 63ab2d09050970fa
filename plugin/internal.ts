/** The entry file through which tools use the passes of the compiler. Users import `index.ts` instead. */
export { folderWith } from "../decorators/manifest.ts";
export { inferFootprints } from "./analysis/footprints/inferFootprints.ts";
export { inferKeysOfRoles } from "./analysis/keys/inferKeys.ts";
export { inferMessageFlow, sendersOf } from "./analysis/footprints/inferMessageFlow.ts";
export { type FixResult, applyFixes } from "./applyFixes.ts";
export { type PlannedComponent, type RolePlanSummary, describePlan, printKey } from "./describe/describePlan.ts";
export { describeServices, describeThreadsOnly } from "./describe/describeServices.ts";
export { type RefusalSummary, describeRewrites, refusalsOf } from "./describe/describeRewrites.ts";
export {
  type FieldDescription,
  type HandlerDescription,
  type RoleDescription,
  describeRoles,
} from "./describe/describeRoles.ts";
export { printPlainModule } from "./emit/emitPlain.ts";
export { type Difference, compareEmitted } from "./emit/output/compareEmitted.ts";
export { replaceFiles } from "./emit/output/replaceFiles.ts";
export {
  ForeignFileError,
  isForeign,
  isUnedited,
  type OwnFile,
  requireOwn,
  withChecksum,
  withoutChecksum,
  writeOwnFiles,
} from "./emit/output/ownFiles.ts";
export { writeEmitted } from "./emit/output/writeEmitted.ts";
export { type EmittedFile, isGenerated, mentionsMarker } from "./emit/text/emittedFile.ts";
export { componentClass, componentFile } from "./emit/text/names.ts";
export { type ImportEnding, defaultEnding, endingOf, specifierOf } from "./emit/text/specifiers.ts";
export { installedTypeScript, keepsDecorators, needsMtsInCommonJs } from "./frontend/config/compilerOptions.ts";
export { nearestConfig } from "./frontend/config/nearestConfig.ts";
export { PLAN_FILE, findModule, hasService, isNamed, seemsToDeclareRole } from "./frontend/config/protocolFolder.ts";
export { type NamedImport, findImport, hasDecorator } from "./frontend/project/scanModule.ts";
export { isolationOffers } from "./frontend/offerIsolation.ts";
export { changesBetween } from "./frontend/project/diskChanges.ts";
export { type InputFiles, hashFiles, readImportedFiles, readInputFiles } from "./frontend/project/inputFiles.ts";
export { checkApplication } from "./frontend/checkApplication.ts";
export {
  compilerOptionsIn,
  hasRoles,
  protocolsBelow,
  openForNode,
  openProject,
  rootOfDiagnostics,
} from "./frontend/project/openProject.ts";
export { isOfLanguage } from "./fixes/checkFix.ts";
export { deriveSchema, schemaOfFolder } from "./frontend/schema/deriveSchema.ts";
export { deriveWorkload, roleModules } from "./frontend/schema/deriveWorkload.ts";
export { relativePath } from "./frontend/syntax/source/relativePath.ts";
export { startOfFile } from "./frontend/syntax/source/spanOf.ts";
export { PASSES, type CompileOptions, type Pass } from "./compileOptions.ts";
export type { ComponentSource, InPlaceModule } from "./emit/inPlace/emitModule.ts";
export { type InPlaceResult, compileInPlace } from "./compileInPlace.ts";
export {
  type BusyCall,
  type EditedFile,
  EditProposer,
  LEAST_SHARE,
  type ProposedEdit,
  type RefusedCall,
} from "./proposeInPlace.ts";
export type { ProfiledFunction, ProfiledStack } from "./frontend/propose/hotCalls.ts";
export { compileServicePredictors } from "./compileServicePredictors.ts";
export { COMPONENT_FUNCTION } from "./emit/inPlace/editModule.ts";
export { importOf } from "./frontend/inPlace/compiledPure.ts";
export { configurationOf, locateApplication, openApplication } from "./frontend/inPlace/application.ts";
export { type CompileResult, emptyResult } from "./compileResult.ts";
export { OUTPUT_FOLDER, outputIndex } from "./generateOutput.ts";
export { checkPlain, withOnly } from "./checkPlain.ts";
export { compile } from "./compile.ts";
export { compileForThreads } from "./compileForThreads.ts";
export { type ProvedService, provedAmong } from "./model/serviceVerdict.ts";
export { compileProject, withFixes } from "./pipeline.ts";
export { withoutServices } from "./frontend/project/withoutServices.ts";
export { withClusters } from "./withClusters.ts";
export type { KeyOptions, RoleRewrites } from "./planner/inferRewrites.ts";
export { decouplingRules, partitioningRules, stageRule } from "./rules/rules.ts";
export {
  type BlockedStep,
  type BlockedSteps,
  type Limit,
  type PredictedComponent,
  type PredictedPlan,
  type Imbalance,
  type Prediction,
  type Suggestion,
  findPredictedPlan,
  readCached,
  readPrediction,
  storePrediction,
  writeCached,
} from "./describe/prediction.ts";
export {
  type PlanText,
  EMPTY_PLAN,
  isEmptyPlan,
  isUneditedPlan,
  printCall,
  printOptions,
} from "./describe/printPlan.ts";
export { declaresUnordered } from "./frontend/read/readNetwork.ts";
export { printNetwork, type UnorderedMessages } from "./model/unorderedMessages.ts";
export { describeClaim } from "./rules/messageOrderRefusals.ts";
export { UNORDERED } from "./model/requestedPlan.ts";
export type { OpenProject } from "./frontend/project/project.ts";
export { type HandlerFragment, describeFragments } from "./planner/describeFragments.ts";
export { adviseLoopOverEntries } from "./planner/findLoans.ts";
export { enumeratePlans, type Guide, named } from "./planner/enumeratePlans.ts";
export { type Candidates, type Heat, calledByClients, findCandidates } from "./planner/findCandidates.ts";
export {
  keyedAccesses,
  type SharedField,
  sharedStateOf,
  columnsOfMessage,
  countsVotes,
  mapsOf,
  type Sketch,
  sketchCollector,
  sketchDownstream,
  sketchPartitioning,
  sketchProxy,
  proxyOf,
  stateMachineIn,
} from "./planner/sketchSteps.ts";
export { aheadSteps, sendsOf } from "./planner/steps.ts";
export {
  type ComponentRequest,
  type Trial,
  keepingOrder,
  ordersOnlyByKey,
  tryPlan,
  uselessStepsOf,
} from "./planner/trial.ts";
export {
  type PlanFile,
  compileWithFix,
  compileWithoutPlan,
  compileWithPlan,
  planFile,
  suggestUnordered,
} from "./withPlan.ts";
export { describeAhead } from "./describe/describeAhead.ts";
export { analyseWithStages, type ComponentWithStages, componentsWithStages, findMissingStages } from "./withStages.ts";
export { STAGE_CAUTION } from "./frontend/propose/printStages.ts";
