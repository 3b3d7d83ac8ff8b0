/**
 * The `martillo auction create` options for terms that are specific to an auction format.
 *
 * The options are generated from protocol/auctions/formats.ts, so a new term needs no change here. Values are parsed
 * by the term's kind. The server checks whether the chosen format has the term.
 */
import type { Command } from 'commander'
import {
  auctionFormats,
  type FormatFacts,
  type OwnTerm,
  type OwnTerms,
} from '../../protocol/auctions/formats.ts'
import { readAmount, readDuration, readInteger } from './values.ts'

interface OwnOption {
  readonly term: string
  readonly described: OwnTerm
  /** A format that has this term. */
  readonly format: string
  /** The option's name: `fall-every` for the term `fallEveryMs`. */
  readonly flag: string
}

const options: readonly OwnOption[] = Object.entries<FormatFacts>(auctionFormats).flatMap(
  ([format, { terms }]) =>
    Object.entries(terms).map(([term, described]) => ({
      term,
      described,
      format,
      flag: term.replace(/Ms$/, '').replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`),
    })),
)

export function withOwnTermOptions(command: Command): Command {
  const known = new Set<string>()
  for (const { described, flag, format, term } of options) {
    if (known.has(flag)) continue
    known.add(flag)
    const value = described.kind === 'choice' ? described.of.join('|') : described.kind
    const formats = options.filter((one) => one.term === term).map((one) => one.format)
    command.option(`--${flag} <${value}>`, `${formats.join(', ') || format}: ${described.words}`)
  }
  return command
}

function termOf({ described, flag }: OwnOption, text: string, currency: string): number | string {
  switch (described.kind) {
    case 'amount':
      return readAmount(text, currency)
    case 'duration':
      return readDuration(text)
    case 'count':
      return readInteger(`--${flag}`, text, described.min, described.max)
    case 'choice':
      return text
  }
}

/** `given` holds the parsed options, under commander's camel-case names. */
export function readOwnTerms(
  given: Readonly<Record<string, unknown>>,
  currency: string,
): { readonly formatTerms?: OwnTerms } {
  const terms: Record<string, number | string> = {}
  for (const option of options) {
    const text = given[option.term.replace(/Ms$/, '')]
    if (typeof text === 'string') terms[option.term] = termOf(option, text, currency)
  }
  return Object.keys(terms).length === 0 ? {} : { formatTerms: terms }
}
