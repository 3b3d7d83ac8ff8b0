/** Whether a restored copy replaces its original or only rehearses that. Source: docs/internals/spec.md BACKUP4. */
import { type Command, Option } from 'commander'
import { CliFailure, exitCodes, type Io } from '../../clients/cli/index.ts'

export type RestorePurpose = 'drill' | 'live'

export interface PurposeOptions {
  readonly drill?: true
  readonly live?: true
}

export function withPurposeOptions(command: Command): Command {
  const live = 'the copy replaces the original, which must stay off: it sends, charges and ships'
  return command
    .option('--drill', 'the copy is a trial: nothing is sent, charged or shipped')
    .addOption(new Option('--live', live).conflicts('drill'))
}

const question = `Does this copy replace the original server?
  live   yes: it sends mail and webhooks, charges cards and ships orders
  drill  no, it is a trial: nothing leaves it
Type live or drill: `

/** Asks at a terminal if no option says it. Rejects with `CliFailure` if there is no clear answer. */
export async function choosePurpose({ drill, live }: PurposeOptions, io: Io): Promise<RestorePurpose> {
  if (drill) return 'drill'
  if (live) return 'live'

  const answer = (await io.prompt?.(question))?.trim().toLowerCase()
  if (answer === 'drill' || answer === 'live') return answer
  throw new CliFailure(
    exitCodes.usage,
    'nothing was restored: add --live if the copy replaces the original, or --drill for a trial that sends nothing',
  )
}
