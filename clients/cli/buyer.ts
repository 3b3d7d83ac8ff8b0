/**
 * `martillo buyer add`, `buyer export`, `token` and `revoke`: manages buyers, and the tokens for bidding,
 * selling and managing. A new token is printed once, and only to standard output.
 */

import type { Command } from 'commander'
import { tokenTtlSecondsMax } from '../../protocol/limits.ts'
import { type Role, roles } from '../../protocol/socket/server-frames.ts'
import { isUserId, userIdRule } from '../../protocol/user-ids.ts'
import { apiOf } from '../core/api/index.ts'
import { buyerDataOf } from '../core/http/audit.ts'
import { registerBlockVerbs } from './block.ts'
import {
  type ContactOptions,
  describeBuyer,
  pickContact,
  registerDetailVerbs,
  withContactOptions,
} from './buyer-details.ts'
import { registerErasureVerbs } from './erasures.ts'
import { usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import {
  chooseBuyer,
  chooseSubject,
  describeMatch,
  unmatchedOption,
  warnOfNamesakes,
} from './named-person.ts'
import { signInLink } from './sign-in-link.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { facts, momentText, plain } from './text.ts'
import { readDuration } from './values.ts'

/** For options that may be given several times. */
export function collect(value: string, list: readonly string[] = []): readonly string[] {
  return [...list, value]
}

interface AddOptions extends ContactOptions, TargetOptions {
  readonly name: string
  readonly interest?: readonly string[]
  readonly interestNotices?: true
  readonly endpoint?: string
}

interface TokenOptions extends TargetOptions {
  readonly role: readonly string[]
  readonly subject: string
  readonly name?: string
  readonly houseId?: true
  readonly ttl: string
}

export function registerBuyerVerbs(program: Command, io: Io): void {
  const buyer = program.command('buyer').description('register, edit, remove and block buyers')
  withTargetOptions(
    withContactOptions(
      buyer
        .command('add')
        .description('register a buyer and print the token for bidding')
        .requiredOption('--name <name>', 'name of the buyer')
        .option(
          '--interest <words>',
          "words to find in a lot's title or tags, such as rolex; a webhook matches only an exact tag; repeatable",
          collect,
        )
        .option('--interest-notices', 'the buyer has asked for e-mail and push about matching auctions')
        .option('--endpoint <url>', "webhook URL for the buyer's notifications"),
    ),
  )
    .addHelpText(
      'after',
      '\nExample:\n  $ martillo buyer add --name Ada --interest clocks --endpoint https://ada.example/hook',
    )
    .action((options: AddOptions) => addBuyer(new Target(options, io), options, io))
  registerDetailVerbs(buyer, io)

  withTargetOptions(
    buyer.command('export <person>').description('print everything that is stored about a buyer, as JSON'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo buyer export abcdefghijklmnopqrst > ada.json')
    .action(async (typed: string, options: TargetOptions) => {
      const target = new Target(options, io)
      const http = target.http(await target.requireManagingToken())
      printJson(io, await buyerDataOf(http, await chooseBuyer(io, http, typed)))
    })

  registerErasureVerbs(buyer, io)
  registerBlockVerbs(buyer, io)

  withTargetOptions(
    program
      .command('token')
      .description('issue a token (operator only)')
      .requiredOption('--role <role>', `${roles.join(', ')}; repeatable`, collect)
      .requiredOption('--subject <name>', 'id of the user that the token identifies')
      .option('--name <name>', 'register the user as a buyer with this name')
      .option('--house-id', "allow an id of the house's staff, without the role operator")
      .option('--ttl <duration>', 'how long the token is valid', '30d'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo token --role seller --subject gallery-1 --ttl 7d')
    .action((options: TokenOptions) => issueToken(new Target(options, io), options, io))
  registerRevoke(program, io)
}

interface RevokeOptions extends TargetOptions {
  readonly subject?: string
  readonly outside?: string
  readonly all?: true
  readonly asId?: true
}

function registerRevoke(program: Command, io: Io): void {
  withTargetOptions(
    program
      .command('revoke')
      .description('revoke all tokens issued so far to one subject, or to everyone (operator only)')
      .option('--subject <name>', 'id, e-mail address or full name of the person whose tokens are revoked')
      .addOption(unmatchedOption())
      .option('--outside <name>', 'subject as named by the external identity provider')
      .option(
        '--all',
        "revoke every token, including the operator's; each server writes a new operator token to its data folder",
      ),
  )
    .addHelpText('after', '\nExample:\n  $ martillo revoke --subject gallery-1')
    .action((options: RevokeOptions) => revokeTokens(new Target(options, io), options, io))
}

/** A revocation cannot tell which of a backend's changes were honest. */
const afterBackendLines = [
  "this backend's users are signed out, and the webhooks and push subscriptions that they saved have stopped.",
  'if its token leaked, check what stays:',
  "  users' e-mail addresses and phone numbers, because a changed one signs its holder in",
  "  users' postal addresses, bids and listings",
  '  blocks, erasures, the fee, and recorded payments, refunds and payouts',
]

async function revokeTokens(target: Target, options: RevokeOptions, io: Io): Promise<void> {
  const { subject, outside, all } = options
  if ([subject, outside, all].filter((given) => given !== undefined).length !== 1)
    throw usageFailure('specify --subject, --outside or --all')
  if (subject !== undefined && !isUserId(subject))
    throw usageFailure(`not a subject: ${subject} (use ${userIdRule})`)
  const token = await target.requireManagingToken()
  const http = target.http(token)
  async function tryOut(typed: string) {
    const trial = await apiOf(http).revokeTokens({ body: { subject: typed, dryRun: true } })
    return { id: trial.subject, matched: trial.matched }
  }
  const isExact = subject === undefined || options.asId
  const id = isExact ? subject : await chooseSubject(io, subject, () => tryOut(subject))

  const revoked = await apiOf(http).revokeTokens({
    body: {
      ...(options.asId && { asId: true }),
      ...(id !== undefined && { subject: id }),
      ...(subject !== undefined && id !== subject && { matchedBy: subject }),
      ...(outside !== undefined && { outsideSubject: outside }),
    },
  })
  if (subject !== undefined && revoked.matched === undefined) await warnOfNamesakes(io, http, subject)
  if (target.isJson) return printJson(io, revoked)

  const whose = subject === undefined ? revoked.subject : describeMatch(subject, revoked.matched)
  printLine(io, `revoked the tokens of ${whose ?? 'everybody'}`)
  if (revoked.isBackend) for (const line of afterBackendLines) printLine(io, line)
  if (revoked.siteWebhooks === undefined) return
  printLine(
    io,
    "the site's webhooks go on, and an operator's or a backend's token can add one. Check that these are yours:",
  )
  for (const { id, url } of revoked.siteWebhooks) printLine(io, `  ${id}  ${plain(url)}`)
}

async function addBuyer(target: Target, options: AddOptions, io: Io): Promise<void> {
  const { name, interest, interestNotices, endpoint } = options
  const buyer = await target.http(target.managingToken).registerBuyer({
    name,
    interests: [...(interest ?? [])],
    ...(interestNotices && { interestNotices }),
    ...(endpoint === undefined ? {} : { endpoint }),
    ...pickContact(options),
  })
  if (target.isJson) {
    printJson(io, buyer)
    return
  }
  printLine(
    io,
    facts([
      ...describeBuyer(buyer),
      ['token', buyer.token],
      ...(buyer.webhookSecret === undefined ? [] : [['webhook secret', buyer.webhookSecret] as const]),
    ]),
  )
  printLine(io, 'bid with it: martillo bid ID AMOUNT --token TOKEN')
}

async function issueToken(target: Target, options: TokenOptions, io: Io): Promise<void> {
  const wanted = options.role.map((role): Role => {
    const known = roles.find((name) => name === role)
    if (known === undefined) throw usageFailure(`not a role: ${role} (one of ${roles.join(', ')})`)
    return known
  })
  const { houseId, name, subject } = options
  if (!isUserId(subject)) throw usageFailure(`not a subject: ${subject} (use ${userIdRule})`)
  const ttlSeconds = Math.ceil(readDuration(options.ttl) / 1000)
  if (ttlSeconds > tokenTtlSecondsMax) throw usageFailure(`--ttl is too long: ${options.ttl} (at most 366d)`)
  const token = await target.requireManagingToken()
  const issued = await target.http(token).issueToken({
    subject,
    roles: wanted,
    ttlSeconds,
    ...(name !== undefined && { name }),
    ...(houseId && { houseId }),
  })
  // The token exists already, so it is printed even if this request fails.
  const methods = await target
    .http(token)
    .signInMethods()
    .catch(() => undefined)
  const link = signInLink(methods?.publicUrl ?? target.url, issued.token)
  if (target.isJson) {
    printJson(io, { ...issued, link })
    return
  }
  printLine(
    io,
    facts([
      ['subject', issued.subject],
      ['roles', issued.roles.join(', ')],
      ['valid until', momentText(issued.expiresAt)],
      ['token', issued.token],
      ['sign-in link', link],
    ]),
  )
}
