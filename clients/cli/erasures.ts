/** `martillo buyer remove | erasures | finish-erasure`: erases a person, and manages the erasures that wait for an unpaid purchase. */

import type { Command } from 'commander'
import type { SubjectId } from '../../protocol/ids.ts'
import type { ErasuresBody } from '../../protocol/office/personal-data.ts'
import { decodeUserId, isUserId } from '../../protocol/user-ids.ts'
import { apiOf } from '../core/api/index.ts'
import { erasePerson } from '../core/http/erase-person.ts'
import type { HouseHttp } from '../core/index.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import { chooseBuyer, findProfile, lookUpBuyer } from './named-person.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { bidderText, momentText, plain } from './text.ts'

/** Registers subcommands of `martillo buyer`. */
export function registerErasureVerbs(buyer: Command, io: Io): void {
  withTargetOptions(
    buyer
      .command('remove <person>')
      .description(
        "erase a buyer's personal data; bids remain, invoices keep the name and postal address, and contact details stay while a purchase is unpaid",
      ),
  )
    .addHelpText('after', '\nExample:\n  $ martillo buyer remove ada@example.org')
    .action((typed: string, options: TargetOptions) => removeBuyer(new Target(options, io), typed, io))
  withTargetOptions(
    buyer.command('erasures').description('list removed buyers whose details remain for an unpaid purchase'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo buyer erasures --json')
    .action((options: TargetOptions) => listErasures(new Target(options, io), io))
  withTargetOptions(
    buyer
      .command('finish-erasure <person>')
      .description("erase a removed buyer's remaining details, once the purchases are settled"),
  )
    .addHelpText('after', '\nExample:\n  $ martillo buyer finish-erasure abcdefghijklmnopqrst')
    .action((typed: string, options: TargetOptions) => finishErasure(new Target(options, io), typed, io))
}

const matchesNobody = (typed: string): CliFailure =>
  new CliFailure(exitCodes.refused, `${plain(typed)} matches nobody`, { code: 'not_found' })

async function finishErasure(target: Target, typed: string, io: Io): Promise<void> {
  if (!isUserId(typed)) throw usageFailure(`not a buyer id: ${typed}`)
  const http = target.http(await target.requireManagingToken())
  const id = await chooseBuyer(io, http, typed)

  // An exact id may be finished twice. An address must lead to a waiting erasure, because a new record may have it too.
  const isWaiting = (await readErasures(http)).some((one) => decodeUserId(one.id) === id)
  if (!isWaiting && id !== typed)
    throw new CliFailure(exitCodes.refused, `no erasure of ${plain(id)} waits: see martillo buyer erasures`, {
      code: 'not_found',
    })
  if (!isWaiting && (await lookUpBuyer(http, id)).matched === undefined) throw matchesNobody(typed)

  await apiOf(http).finishErasure({ id: id as SubjectId })
  if (target.isJson) printJson(io, { id, finished: true })
  else printLine(io, `no details of ${id} are kept for unpaid purchases`)
}

async function removeBuyer(target: Target, typed: string, io: Io): Promise<void> {
  if (!isUserId(typed)) throw usageFailure(`not a buyer id: ${typed}`)
  const http = target.http(await target.requireManagingToken())
  const id = await chooseBuyer(io, http, typed)
  const profile = await findProfile(http, id, { erasure: 'true' })

  const hasMatched = await erasePerson(http, id)
  if (profile === undefined && !hasMatched) throw matchesNobody(typed)
  if (target.isJson) return printJson(io, { id, removed: true, ...profile?.erasure })

  printLine(io, `removed ${profile && id !== typed ? bidderText({ bidderId: id, name: profile.name }) : id}`)
  const { hasUnpaid, invoicesUntil } = profile?.erasure ?? {}
  if (invoicesUntil !== undefined)
    printLine(
      io,
      `issued invoices keep the name and postal address until ${momentText(invoicesUntil)}, and lose the e-mail address and phone number`,
    )
  if (hasUnpaid)
    printLine(io, 'the name and contact details stay until nothing is unpaid: see martillo buyer erasures')
}

async function readErasures(http: HouseHttp): Promise<ErasuresBody['erasures']> {
  const erasures: ErasuresBody['erasures'][number][] = []
  let after: SubjectId | undefined
  do {
    const page: ErasuresBody = await apiOf(http).listErasures({ query: { after } })
    erasures.push(...page.erasures)
    after = page.next
  } while (after !== undefined)
  return erasures
}

async function listErasures(target: Target, io: Io): Promise<void> {
  const erasures = await readErasures(target.http(await target.requireManagingToken()))
  if (target.isJson) for (const one of erasures) printJson(io, one)
  else if (erasures.length === 0) printLine(io, 'no erasure waits for a payment')
  else {
    const columns = ['BUYER', 'EMAIL', 'UNPAID SALES AND ORDERS'].map((title) => ({ title }))
    const rows = erasures.map(({ email = '-', id, unpaid, ...person }) => [
      bidderText({ bidderId: id, ...person }),
      plain(email),
      plain([...unpaid.sales, ...(unpaid.auctions ?? []), ...unpaid.orders].join(', ')),
    ])
    printLine(io, table(columns, rows))
  }
}
