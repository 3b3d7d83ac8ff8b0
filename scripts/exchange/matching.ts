/**
 * `npm run --silent matching -- FILE`: matches recorded order flow, and prints the SHA-256 of the resulting
 * report.
 *
 * A file of small cases gives one line each, with the name. The report stream is that of the public matching-engine
 * benchmark. Lines are joined by a newline and sorted by message and kind:
 *
 *   0,seq,side,id,price,quantity  taken        1,seq,price,quantity,maker,taker  traded      2,seq,side,id,price  cancelled
 *   3,seq,side,id,price,quantity  modified     4,seq,id  nothing to cancel                   5,seq,id  nothing to modify
 *
 * Invariant: the stream depends on the flow alone. Source: Flash One's matching-engine benchmark (MIT); docs/internals/spec.md BOOK8.
 */
import { createHash } from 'node:crypto'
import { parseArgs } from 'node:util'
import { type Flow, FlowError, readFlows } from '../../clients/cli/replay/order-flow.ts'
import { throughApply } from './matching-apply.ts'
import { throughBook } from './matching-book.ts'

const help = `Usage: npm run --silent matching -- FILE [--apply]

FILE is a workload (.bin, .bin.xz) or has cases (.jsonl).

Options:
  --apply    through the replicated machine, with accounts, money and rows; otherwise through the book alone
  --help     this text

Exit codes: 0 matched, 2 wrong usage or a file of another kind.\n`

function hashOf(flow: Flow, through: typeof throughBook): string {
  const hash = createHash('sha256')
  let lines: string[] = []
  let isFirst = true
  const flush = (): void => {
    if (lines.length === 0) return
    hash.update(isFirst ? lines.join('\n') : `\n${lines.join('\n')}`)
    isFirst = false
    lines = []
  }
  through(flow, (line) => {
    if (lines.push(line) === 10_000) flush()
  })
  flush()
  return hash.digest('hex')
}

function main(): number {
  try {
    const { positionals, values } = parseArgs({
      allowPositionals: true,
      options: {
        apply: { type: 'boolean', default: false },
        help: { type: 'boolean', default: false },
      },
    })
    if (values.help) {
      process.stdout.write(help)
      return 0
    }
    const [path] = positionals
    if (path === undefined || positionals.length > 1) throw new FlowError('which file?')
    const through = values.apply ? throughApply : throughBook
    for (const flow of readFlows(path))
      process.stdout.write(`${hashOf(flow, through)}${flow.name === undefined ? '' : `  ${flow.name}`}\n`)
    return 0
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${help}`)
    return 2
  }
}

process.exitCode = main()
