/**
 * `npm run tool -- bench:report`: builds the performance page, the page of experiments and the README's figures from the
 * result files.
 *
 * Exit codes: 0 written, 1 a result is invalid or missing and nothing was written.
 */
import { experimentsFile, pageFile, readmeFile, writePages } from './files.ts'

function main(): number {
  try {
    for (const bench of writePages()) process.stderr.write(`${bench} has no chapter, and was left out\n`)
    process.stdout.write(`${pageFile}\n${experimentsFile}\n${readmeFile}\n`)
    return 0
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n`)
    return 1
  }
}

process.exitCode = main()
