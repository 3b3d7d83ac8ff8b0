/**
 * `npm run tool -- bench:report`: makes pages with pictures of result files.
 *
 * Exit codes: 0 written, 1 a file is no result file, 2 there is none. Invariant: nothing is written where a result is wrong.
 */
import { resultFolder, writePages } from './files.ts'

function main(): number {
  try {
    const { leftOut, written } = writePages()
    for (const bench of leftOut) process.stderr.write(`${bench} has no chapter, and was left out\n`)
    for (const file of written) process.stdout.write(`${file}\n`)
    if (written.length > 0) return 0
    process.stderr.write(
      `There is no result. A bench makes one:\n\n  npm run --silent bench -- commit --json > ${resultFolder}/commit.jsonl\n`,
    )
    return 2
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n`)
    return 1
  }
}

process.exitCode = main()
