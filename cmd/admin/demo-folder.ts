/**
 * Keeps the demo's data apart from that of a real deployment.
 *
 * Scripts and client commands look for the operator's token in the usual folder. So while no real deployment is there, a running
 * demo lends its token to that folder. Source: docs/internals/spec.md AFTER38.
 */
import {
  constants,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'

const demoFolder = './demo-data'
const usualFolder = './data'

const demoToken = join(demoFolder, 'operator.token')
const lentToken = join(usualFolder, 'operator.token')
const linkTarget = join('..', demoToken)
const markIn = (folder: string): string => join(folder, 'demo.txt')

/** The settings of `start --demo`. `named` is the folder that the user gave, which may hold real sales. */
export function planDemo(named: string | undefined): { readonly dataDir: string; readonly demo?: true } {
  if (named === undefined) return { dataDir: demoFolder, demo: true }
  const isOwn = !existsSync(join(named, 'state')) || existsSync(markIn(named))
  return { dataDir: named, ...(isOwn && { demo: true }) }
}

/** Records that only the demo has used this folder, so that its next start is a demo too. */
export function markAsDemo(folder: string): void {
  writeFileSync(
    markIn(folder),
    'Only the demo has used this folder. A start without --demo removes this file.\n',
  )
}

/** Call it before any start without `--demo`, because real sales may follow. */
export function removeDemoMark(folder = usualFolder): void {
  if (existsSync(markIn(folder))) rmSync(markIn(folder))
}

/**
 * Never replaces a file. Call it before the start, because a link is then valid as soon as the server is. Call it again afterwards,
 * for systems that allow only a copy.
 */
export function lendToken(): void {
  attempt(() => {
    mkdirSync(usualFolder, { recursive: true, mode: 0o700 })
    if (!readdirSync(usualFolder).every((name) => name.startsWith('bidder'))) return
    attempt(() => symlinkSync(linkTarget, lentToken))
    if (!isLent()) copyFileSync(demoToken, lentToken, constants.COPYFILE_EXCL)
  })
}

/** Removes the token from the usual folder if it is the demo's, and the folder if nothing else is in it. */
export function takeTokenBack(): void {
  if (!isLent()) return
  attempt(() => {
    rmSync(lentToken)
    rmdirSync(usualFolder)
  })
}

const isLent = (): boolean =>
  attempt(() => readlinkSync(lentToken)) === linkTarget ||
  attempt(() => readFileSync(lentToken).equals(readFileSync(demoToken))) === true

/** The lent token is a convenience, so no failure here may stop a start. The greeting's commands name the demo's own folder. */
function attempt<Result>(work: () => Result): Result | undefined {
  try {
    return work()
  } catch {
    return undefined
  }
}
