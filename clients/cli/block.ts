/**
 * `martillo buyer block`, `unblock` and `blocked`: manages the bidders who may not bid in any sale or auction.
 *
 * Requires an operator token. The reason is stored with the block.
 * Source: docs/internals/spec.md PADDLE5.
 */

import type { Command } from 'commander'
import type { SubjectId } from '../../protocol/ids.ts'
import type { BlocksBody } from '../../protocol/sales/sale-answers.ts'
import { isUserId } from '../../protocol/user-ids.ts'
import { apiOf } from '../core/api/index.ts'
import { usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import {
  chooseSubject,
  describeMatch,
  lookUpBuyer,
  unmatchedOption,
  warnOfNamesakes,
} from './named-person.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { bidderText, clip, momentText, plain } from './text.ts'

interface BlockOptions extends TargetOptions {
  readonly reason?: string
  readonly asId?: true
}

/** Registers subcommands of `martillo buyer`. */
export function registerBlockVerbs(buyer: Command, io: Io): void {
  const verbs = [
    ['block', true, 'block a bidder from all sales and auctions; existing bids remain valid'],
    ['unblock', false, 'allow a blocked bidder to bid again'],
  ] as const
  for (const [verb, blocked, description] of verbs) {
    const command = buyer
      .command(`${verb} <person>`)
      .description(description)
      .option('--reason <text>', 'reason, recorded in the audit log')
    withTargetOptions(command.addOption(unmatchedOption()))
      .addHelpText(
        'after',
        `\nExample:\n  $ martillo buyer ${verb} ada@example.org --reason "two invoices unpaid"`,
      )
      .action(async (id: string, { asId, reason, ...options }: BlockOptions) => {
        if (!isUserId(id)) throw usageFailure(`not a bidder id: ${id}`)
        const target = new Target(options, io)
        const http = target.http(await target.requireManagingToken())
        const bidderId = asId ? id : await chooseSubject(io, id, () => lookUpBuyer(http, id, blocked))

        const done = await apiOf(http).blockBidder({
          body: {
            bidderId,
            blocked,
            ...(reason !== undefined && { reason }),
            ...(asId && { asId }),
          },
        })
        if (done.matched === undefined) await warnOfNamesakes(io, http, id)
        if (target.isJson) printJson(io, done)
        else if (blocked || done.matched)
          printLine(io, `${verb}ed ${describeMatch(id, done.matched)} in all sales`)
        else printLine(io, `no block has the id ${plain(id)}`)
      })
  }
  withTargetOptions(buyer.command('blocked').description('list blocked bidders'))
    .addHelpText('after', '\nExample:\n  $ martillo buyer blocked --json')
    .action((options: TargetOptions) => listBlocked(new Target(options, io), io))
}

async function listBlocked(target: Target, io: Io): Promise<void> {
  const http = target.http(await target.requireManagingToken())
  const blocked: BlocksBody['blocked'][number][] = []
  let after: SubjectId | undefined
  do {
    const page = await apiOf(http).listBlocked({ query: after === undefined ? {} : { after } })
    blocked.push(...page.blocked)
    after = page.next
  } while (after !== undefined)
  if (target.isJson) for (const one of blocked) printJson(io, one)
  else if (blocked.length === 0) printLine(io, 'nobody is blocked')
  else
    printLine(
      io,
      table(
        [{ title: 'BIDDER' }, { title: 'SINCE' }, { title: 'WHY' }, { title: 'NOTE' }],
        blocked.map(({ hasNoRecord, reason, since, ...bidder }) => [
          bidderText(bidder),
          momentText(since),
          clip(plain(reason ?? '-'), 80),
          hasNoRecord ? 'no record has this id' : '',
        ]),
      ),
    )
}
