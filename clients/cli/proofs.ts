/**
 * Code shared by the ledger commands: reading trusted keys, reporting failed proofs and formatting timelines.
 *
 * An invalid `--key` gives exit code 2, and a failed proof gives exit code 1. Source: docs/internals/spec.md
 * LEDGER9.
 */
import { existsSync } from 'node:fs'
import type { Command } from 'commander'
import { readSmallFile } from '../../lib/runtime/bounded-file.ts'
import { sha256 } from '../../lib/runtime/signatures.ts'
import { readPolicy } from '../../protocol/ledger/checkpoint.ts'
import { detailsOf, type OpenedEntry } from '../../protocol/ledger/entry.ts'
import { maskEvent } from '../../protocol/ledger/masked-subjects.ts'
import { ProofError } from '../../protocol/ledger/primitives.ts'
import { listDescriptions, type Promised, readItem, versionOf } from '../../protocol/ledger/promised.ts'
import type { VerifiedStatement } from '../../protocol/ledger/statement.ts'
import { formatAmount } from './amounts.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { table } from './table.ts'
import { plain } from './text.ts'

export function withKeyOption(command: Command): Command {
  return command.option(
    '--key <key>',
    'a trusted key, or a file from `martillo ledger keys`; repeatable',
    (key: string, earlier: readonly string[] = []) => [...earlier, key],
  )
}

/** Combines the `--key` values into one trust policy. Throws a usage failure if it is invalid. */
export function policyText(keys: readonly string[]): string {
  try {
    const text = keys
      .map((key) => (key.includes('+') && !existsSync(key) ? key : readSmallFile(key)))
      .join('\n')
    readPolicy(sha256, text)
    return text
  } catch (error) {
    throw usageFailure(
      `--key: ${(error as Error).message} (keys come from: martillo ledger keys > house.keys)`,
    )
  }
}

/**
 * Runs `work`, and turns a `ProofError` into a `CliFailure`. `what` names the thing being proven in the
 * message.
 */
export async function asProof<T>(what: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    if (!(error instanceof ProofError)) throw error
    throw new CliFailure(exitCodes.refused, `${what} is NOT proven: ${error.message}`, { code: error.code })
  }
}

/** One line of a timeline. Amounts are as the ledger has them, in minor units. */
export function timelineText({ event, fault, position }: OpenedEntry & { readonly fault?: string }): string {
  const details = detailsOf(maskEvent(event)).map(
    ([name, value]) =>
      `${name}=${/\s/.test(String(value)) || typeof value === 'object' ? JSON.stringify(value) : value}`,
  )
  const what = String(event['act'] ?? event.type)
  const mark = fault === undefined ? 'proven' : 'NOT PROVEN'
  return plain(`${mark} #${position} ${new Date(event.atMs).toJSON()} ${what} ${details.join(' ')}`)
}

const indent = (text: string): readonly string[] => text.split(/\r\n?|\n/).map((line) => `    ${plain(line)}`)

/** What a receipt proves about the lot and the conditions of sale, as lines of text. */
export function formatPromised({ conditions, lot }: Promised): readonly string[] {
  const lines: string[] = []
  if (lot !== undefined) {
    const item = readItem(lot.event)
    const { description: _, ...details } = typeof item === 'string' ? {} : Object(item)
    lines.push(`The bid was placed on version ${versionOf(lot.event)} of the lot:`, `  ${timelineText(lot)}`)
    for (const text of listDescriptions(item)) lines.push('  description:', ...indent(text))
    for (const [name, value] of Object.entries(details))
      lines.push(plain(`  ${name}: ${JSON.stringify(value)}`))
  }
  if (conditions !== undefined) {
    const { event } = conditions
    lines.push(`The bid was placed under version ${versionOf(event)} of the conditions of sale:`)
    lines.push(`  ${timelineText(conditions)}`)
    if (typeof event['conditions'] === 'string') lines.push('  conditions:', ...indent(event['conditions']))
  }
  return lines
}

/** A verified statement, for its consignor to compare with the one that they were sent. */
export function formatProvenStatement(statement: VerifiedStatement): string {
  const { consignorId, currency, due, expenses, lots, saleId, settledAt, via } = statement
  const money = (amount: number): string => formatAmount(amount, currency)
  const columns = [
    { title: 'LOT' },
    { title: 'SOLD BY' },
    { title: 'PRICE', isRight: true },
    { title: 'COMMISSION', isRight: true },
  ]
  const rows = lots.map(({ auctionId, commission, price }, at) => [
    plain(auctionId),
    plain(via[at] ?? '').replaceAll('_', ' '),
    money(price),
    money(commission),
  ])
  return [
    plain(
      `The statement of ${consignorId} in ${saleId} is the one recorded at ${new Date(settledAt).toJSON()}.`,
    ),
    rows.length === 0
      ? 'It has no sold lots.'
      : `Each price matches the lot's sale in the ledger.\n${table(columns, rows)}`,
    ...expenses.map(({ amount, description }) => `expense: ${plain(description)}, ${money(amount)}`),
    `due: ${money(due)}`,
  ].join('\n')
}
