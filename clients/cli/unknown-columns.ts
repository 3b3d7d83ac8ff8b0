/** Lets no column of a catalogue become public, give the titles or multiply bids by surprise. Source: docs/reference/catalogue-files.md. */
import type { MappedColumn, Mapping } from '../spreadsheets/catalogue/mapping.ts'
import { CliFailure, exitCodes } from './failure.ts'
import { type Io, inert, note } from './io.ts'
import { clip, plain } from './text.ts'

/** The answer is no where nobody can be asked. */
export async function askYesOrNo(io: Io, question: string): Promise<boolean> {
  if (io.prompt === undefined) return false
  const answer = await io.prompt(inert(`${question} [y/N] `))
  if (io.signal.aborted) throw new CliFailure(exitCodes.refused, 'interrupted: nothing was added or changed')
  return /^y(es)?$/i.test(answer.trim())
}

/** Asks about doubtful titles, and returns the answer as a value of `--column`. Without an answer, they stay an error. */
export async function settleTitles({ columns }: Mapping, io: Io, mayAsk: boolean): Promise<string[]> {
  const guess = columns.find(({ titleDoubt }) => titleDoubt !== undefined)
  const offer = columns.find(({ index }) => index === guess?.titleDoubt?.offer?.index)
  if (guess === undefined || offer === undefined || !mayAsk || io.prompt === undefined) return []

  const describe = ({ heading, samples }: MappedColumn): string =>
    `"${clip(plain(heading), 40)}" (${clip(plain(samples.join(', ')), 60)})`
  const question = `The titles in ${describe(guess)} mostly repeat. Use ${describe(offer)} instead?`
  return [`${((await askYesOrNo(io, question)) ? offer : guess).letter}=title`]
}

/** Asks about each filled column that is new to the sale. Where nobody can be asked, the column stays private. */
export async function settleUnknownColumns(mapping: Mapping, io: Io, mayAsk: boolean): Promise<Mapping> {
  const confirm = async (question: string): Promise<boolean> => mayAsk && (await askYesOrNo(io, question))

  async function settle(column: MappedColumn): Promise<MappedColumn> {
    const name = `"${clip(plain(column.heading), 40)}"`
    if (column.mayMultiply) {
      if (await confirm(`Are bids for one unit, so that the winner pays the bid times ${name}?`))
        return { ...column, target: 'timesthemoney' }
      note(
        io,
        `${name} does not multiply bids; to change that, add --column "${column.letter}=times the money"`,
      )
    }

    if (column.target !== 'private' || column.reason !== 'unknown' || column.samples.length === 0)
      return column
    const samples = clip(plain(column.samples.join(', ')), 60)
    const isShown = await confirm(`Show the column ${name} (${samples}) to everybody?`)
    const { reason: _reason, ...chosen } = column
    return isShown ? { ...chosen, target: 'public' } : column
  }

  const columns: MappedColumn[] = []
  for (const column of mapping.columns) columns.push(await settle(column))
  return { ...mapping, columns }
}
