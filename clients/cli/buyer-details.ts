/** `martillo buyer show` and `buyer edit`, and the contact options that `buyer add` shares with them. */

import { type Command, Option } from 'commander'
import type { HttpRequestOf } from '../../protocol/http/http-bodies.ts'
import type { BuyerProfileBody } from '../../protocol/http/page-answers.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { isUserId } from '../../protocol/user-ids.ts'
import { usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { facts, plain } from './text.ts'

export interface ContactOptions {
  readonly email?: string
  readonly phone?: string
  readonly postalAddress?: string
  readonly language?: 'en' | 'es'
}

interface EditOptions extends ContactOptions, TargetOptions {
  readonly name?: string
  readonly mail?: 'on' | 'off'
}

export function withContactOptions(command: Command): Command {
  return command
    .option('--email <address>', 'e-mail address; you vouch for it, so it receives notices')
    .option('--phone <number>', 'phone number')
    .option('--postal-address <text>', 'postal address; may have several lines')
    .addOption(new Option('--language <code>', 'language of e-mail messages').choices(['en', 'es']))
}

export function pickContact({ email, language, phone, postalAddress }: ContactOptions): ContactOptions {
  return {
    ...(email !== undefined && { email }),
    ...(phone !== undefined && { phone }),
    ...(postalAddress !== undefined && { postalAddress }),
    ...(language !== undefined && { language }),
  }
}

/** Rows for `facts`. */
export function describeBuyer(buyer: BuyerProfileBody): (readonly [string, string])[] {
  const rows = {
    buyer: buyer.id,
    name: buyer.name,
    'e-mail':
      buyer.email && `${buyer.email} (${buyer.emailStatus}${buyer.mailOptOut ? ', unsubscribed' : ''})`,
    phone: buyer.phone,
    'postal address': buyer.postalAddress?.replaceAll('\n', ', '),
    language: buyer.language,
    interests: buyer.interests.join(', ') || 'none',
    'notices of interests': buyer.interestNotices && 'on',
    endpoint: buyer.endpoint,
    'paused endpoint': buyer.pausedEndpoint,
  }
  return Object.entries(rows).flatMap(([label, text]) =>
    text === undefined ? [] : [[label, plain(text)] as const],
  )
}

export function registerDetailVerbs(buyer: Command, io: Io): void {
  withTargetOptions(buyer.command('show <id>').description("show a buyer's name and contact details"))
    .addHelpText('after', '\nExample:\n  $ martillo buyer show abcdefghijklmnopqrst')
    .action((id: string, options: TargetOptions) => printBuyer(new Target(options, io), id, undefined, io))
  const edit = buyer
    .command('edit <id>')
    .description("change a buyer's name or contact details; an empty value clears a detail")
    .option('--name <name>', 'name of the buyer')
  withTargetOptions(
    withContactOptions(edit).addOption(
      new Option('--mail <state>', 'notices by e-mail').choices(['on', 'off']),
    ),
  )
    .addHelpText(
      'after',
      '\nExample:\n  $ martillo buyer edit abcdefghijklmnopqrst --email ada@example.org --phone ""',
    )
    .action((id: string, options: EditOptions) => editBuyer(new Target(options, io), id, options, io))
}

async function editBuyer(target: Target, id: string, options: EditOptions, io: Io): Promise<void> {
  const { email = '', mail, name } = options
  const changes = {
    ...(name !== undefined && { name }),
    ...pickContact(options),
    ...(mail !== undefined && { mailOptOut: mail === 'off' }),
    ...(email.trim() !== '' && { vouch: true }),
  }
  if (Object.keys(changes).length === 0)
    throw usageFailure('specify --name, --email, --phone, --postal-address, --language or --mail')
  await printBuyer(target, id, changes, io)
}

/** Prints the record, after making the changes if there are any. */
async function printBuyer(
  target: Target,
  id: string,
  changes: HttpRequestOf<'changeBuyer'> | undefined,
  io: Io,
): Promise<void> {
  if (!isUserId(id)) throw usageFailure(`not a buyer id: ${id}`)
  const http = target.http(await target.requireManagingToken())
  const buyerId = id as SubjectId
  const buyer = await (changes === undefined ? http.buyer(buyerId) : http.changeBuyer(buyerId, changes))
  if (target.isJson) printJson(io, buyer)
  else printLine(io, facts(describeBuyer(buyer)))
}
