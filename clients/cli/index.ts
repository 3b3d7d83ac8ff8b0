/**
 * The entry point of the command-line client. `main.ts` runs it with the process's streams, and adds the
 * commands that start servers. Code in this folder never reads the `process` object or exits.
 */
export { describeDrill } from './backup-status.ts'
export type { CommandModule } from './command-modules.ts'
export { type Audit, type Crowd, startCrowd } from './demo/crowd.ts'
export type { Fairness } from './demo/fairness.ts'
export { playDemo } from './demo/index.ts'
export { startNotifiedBuyer } from './demo/notified-buyer.ts'
export { CliFailure, type ExitCode, exitCodes } from './failure.ts'
export type { Io, Output } from './io.ts'
export { note, printJson, printLine } from './io.ts'
export { nodeTransport } from './node-transport.ts'
export { ProgressLine } from './progress-line.ts'
export {
  asProof,
  formatPromised,
  formatProvenStatement,
  policyText,
  timelineText,
  withKeyOption,
} from './proofs.ts'
export { createProgram, run } from './run.ts'
export { operatorLink } from './sign-in-link.ts'
export { Target, type TargetOptions, withTargetOptions } from './target.ts'
export { readSmallTextFile } from './text-file.ts'
export { readInteger } from './values.ts'
