/**
 * Finds the remedy for a log entry that threw: the commands to replace with `set_aside`, and the background jobs to park.
 *
 *   reload the checkpoint ─► replay the log up to the entry ─► apply it ─┬─ it applies: done
 *            ▲                                                           ├─ a job threw: park it ──────────────────────┐
 *            │                                                           ├─ a command threw: replace it ───────────────┤
 *            │                                                           └─ it threw elsewhere: try each job, bisect ──┤
 *            └─────────────────────────────────────────────────────────────────────────────────────────────────────────┘
 *
 * A state that threw is half changed, so every trial starts from the checkpoint. This module writes nothing, and
 * its result depends only on the log and the build. failed-entries.ts decides whether the remedy is used.
 *
 * Source: docs/internals/spec.md INCIDENT1, INCIDENT2, INCIDENT5.
 */
import type { GroupId } from '../../protocol/ids.ts'
import {
  type Applied,
  addPark,
  buildPark,
  buildStandIn,
  type Command,
  decodeEntry,
  type EntryTuple,
  encodeCommand,
  type Job,
} from '../machine/index.ts'
import type { Entry } from '../raft/index.ts'
import type { DiskLog } from '../storage/disk-log.ts'
import { pack, unpack } from '../storage/pack.ts'
import { AppliedState, EntryError, type LoadOptions } from './applied-state.ts'
import { machineDataOf } from './members.ts'

/** Bytes of log replayed per event-loop iteration. */
const replayBytes = 64 * 1024
const noOperation: Command = { type: 'refuse_command' }

export interface ContainmentOptions extends LoadOptions {
  readonly log: Pick<DiskLog, 'entries'>
  /** The members as of the entry. */
  readonly confState: AppliedState['position']['confState']
  /** Throws if the work should end. */
  readonly checkRunning?: () => void
}

export interface SetAsideCommand {
  readonly incident: string
  /** The type of the command, or the name of the job. */
  readonly command: string
  readonly error: unknown
}

/** A `SetAsideCommand` as an operator sees it. */
export interface FailingCommand extends Omit<SetAsideCommand, 'error'> {
  readonly reason: string
}

export function describeFailing({ error, ...rest }: SetAsideCommand): FailingCommand {
  return { ...rest, reason: error instanceof Error ? error.message : String(error) }
}

export interface Contained {
  /** A fresh state, with `entry` applied. */
  readonly state: AppliedState
  readonly applied: Applied
  /** The entry as the log must hold it. */
  readonly entry: Entry
  /** Empty if the entry did not fail again. */
  readonly setAside: readonly SetAsideCommand[]
  /** How the unchanged entry failed again, if it did. */
  readonly failure: EntryError | undefined
}

type Trial = Pick<Contained, 'state' | 'applied'> | EntryError

/** The same on every replica. */
export const nameIncident = (groupId: GroupId, index: number, position: number): string =>
  `c${groupId}-${index}-${position}`

/** Rejects with EntryError if an earlier entry fails, or if nothing that may be set aside is at fault. */
export async function contain(options: ContainmentOptions, failed: Entry): Promise<Contained> {
  const setAside: SetAsideCommand[] = []
  let failure: EntryError | undefined
  for (let entry = failed; ;) {
    const trial = await tryEntry(options, entry)
    if (!(trial instanceof EntryError)) return { ...trial, entry, setAside, failure }
    failure ??= trial
    const step = await findStep(options, entry, trial)
    if (step.found.command !== 'set_aside') setAside.push(step.found)
    entry = step.entry
  }
}

/** The entry with one more command or job left out. */
interface Step {
  readonly entry: Entry
  readonly found: SetAsideCommand
}

async function findStep(options: ContainmentOptions, entry: Entry, trial: EntryError): Promise<Step> {
  const { cause: error, place } = trial
  if (trial.code !== 'entry_not_applied' || place === undefined) throw trial
  const { commands, parks = [] } = decodeEntry(unpack(entry.data))
  const park = (job: Job): Step => {
    const incident = nameIncident(options.groupId, entry.index, commands.length + parks.length)
    const data = pack(addPark(unpack(entry.data) as EntryTuple, buildPark(incident, job, error)))
    return { entry: { ...entry, data }, found: { incident, command: job.name, error } }
  }
  if (place.job !== undefined) return park(place.job)
  const { jobs = [] } = place
  // The bookkeeping at the end of an entry can fail on what a job did earlier.
  if (place.position === undefined)
    for (const step of jobs.map(park))
      if (!((await tryEntry(options, step.entry)) instanceof EntryError)) return step
  const { position, failure } =
    place.position === undefined
      ? await bisect(options, entry, commands.length, trial)
      : { position: place.position, failure: trial }
  const command = commands[position]
  const incident = nameIncident(options.groupId, entry.index, position)
  const { cause } = failure
  const standIn =
    command && buildStandIn({ incident, command, error: cause, conducting: failure.place?.conducting })
  if (command !== undefined && standIn !== undefined) {
    const replaced = replaceCommands(entry, (at) => (at === position ? standIn : undefined))
    return { entry: replaced, found: { incident, command: command.type, error: cause } }
  }
  // Several jobs may be at fault together.
  const last = place.position === undefined ? jobs.at(-1) : undefined
  if (last === undefined) throw failure
  return park(last)
}

/** Finds a command without which the commands up to it apply. Its position is −1 if the entry fails without any. */
async function bisect(
  options: ContainmentOptions,
  entry: Entry,
  count: number,
  whole: EntryError,
): Promise<{ readonly position: number; readonly failure: EntryError }> {
  let passes = -1
  let fails = count
  let failure = whole
  while (fails - passes > 1) {
    const kept = Math.ceil((passes + fails) / 2)
    const trial = await tryEntry(
      options,
      replaceCommands(entry, (at) => (at < kept ? undefined : noOperation)),
    )
    if (trial instanceof EntryError) [fails, failure] = [kept, trial]
    else passes = kept
  }
  return { position: fails - 1, failure }
}

/** Commands keep their positions, because replies and ages are matched by position. */
function replaceCommands(entry: Entry, replacement: (position: number) => Command | undefined): Entry {
  const [version, atMs, commands, ...rest] = unpack(entry.data) as EntryTuple
  const replaced = commands.map((tuple, position) => {
    const command = replacement(position)
    return command === undefined ? tuple : encodeCommand(command)
  })
  return { ...entry, data: pack([version, atMs, replaced, ...rest]) }
}

async function tryEntry(options: ContainmentOptions, entry: Entry): Promise<Trial> {
  const state = await AppliedState.open(options)
  await replayUpTo(options, state, entry.index - 1)
  try {
    return { state, applied: state.apply(entry) }
  } catch (error) {
    if (error instanceof EntryError) return error
    throw error
  }
}

/** Applies the log's entries after the state's, up to `lastIndex`. Rejects with EntryError or StoreError. */
export async function replayUpTo(
  { afterTurn, checkRunning, confState, log }: ContainmentOptions,
  state: AppliedState,
  lastIndex: number,
): Promise<void> {
  while (state.appliedIndex < lastIndex) {
    checkRunning?.()
    for (const entry of log.entries(state.appliedIndex + 1, lastIndex + 1, replayBytes)) {
      const data = machineDataOf(entry)
      if (data.length === 0) state.pass(entry, confState)
      else state.applyBeside(entry, confState, data)
      state.gather()
    }
    await new Promise<void>((resolve) => afterTurn(resolve))
  }
  checkRunning?.()
}
