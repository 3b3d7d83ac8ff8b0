/**
 * Benchmark: the CPU time of one follower for a fixed log of bids, beside another build's. Needs Linux with `taskset`.
 *
 * Both builds run at the same time on one core, so whatever slows that core slows them alike. It fails if their
 * digests differ: a change that only saves time alters no reply, event, frame, hash or stored byte.
 */
import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { serialize } from 'node:v8'
import { round } from 'es-toolkit'
import { build } from 'esbuild'
import { removeFolder, root } from '../../tests/support/processes.ts'
import { lastRelease } from '../../tests/support/releases.ts'
import { prepareRelease } from '../baseline.ts'
import { type Pair, runBoth } from '../guard/pair.ts'
import { type BenchOptions, median } from '../report.ts'
import { makeLog } from './log.ts'
import type { Replay } from './replay.ts'

export async function follower({
  baseline = lastRelease().version,
  bids = 75_000,
  rounds = 3,
}: BenchOptions) {
  const sources = { before: prepareRelease(baseline).sources, now: root }
  // The bundles load their packages from this checkout.
  const cache = join(root, 'node_modules/.cache')
  mkdirSync(cache, { recursive: true })
  const folder = mkdtempSync(join(cache, 'follower-'))

  try {
    writeFileSync(join(folder, 'log'), serialize(makeLog(bids)))
    const bundles = await runBoth(sources, (from, side) => bundle(from, join(folder, `${side}.mjs`)))
    const { before, now } = await replayBoth(bundles, folder, 'digests')
    const digests = now.digests ?? {}
    const missed = Object.keys(digests)
      .filter((name) => digests[name] !== before.digests?.[name])
      .map((name) => `the digest of the ${name} differs from that of ${baseline}`)

    const samples = []
    while (samples.length < rounds) samples.push(compareCosts(await replayBoth(bundles, folder), bids))
    const ratio = median(samples.map((sample) => sample.ratio))
    return { passed: missed.length === 0, baseline, bids, ratio, samples, digests, missed }
  } finally {
    removeFolder(folder)
  }
}

/** Bundles replay.ts as if it stood among these sources, and returns the bundle's path. */
async function bundle(sources: string, outfile: string): Promise<string> {
  const contents = readFileSync(new URL('replay.ts', import.meta.url), 'utf8')
  // Any folder that is as deep as this one resolves the same imports.
  const resolveDir = join(sources, 'state-cluster/node')
  await build({
    stdin: { contents, resolveDir, loader: 'ts' },
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    target: 'node26',
    outfile,
  })
  return outfile
}

const replayBoth = (bundles: Pair<string>, folder: string, ...mode: string[]): Promise<Pair<Replay>> =>
  runBoth(bundles, async (file) => {
    const dataDir = mkdtempSync(join(folder, 'data-'))
    const command = [process.execPath, file, join(folder, 'log'), dataDir, ...mode]
    const { stdout } = await promisify(execFile)('taskset', ['--cpu-list', '0', ...command])
    return JSON.parse(stdout) as Replay
  })

function compareCosts({ before, now }: Pair<Replay>, bids: number) {
  return {
    beforeMicros: round(before.cpuMicros / bids, 1),
    nowMicros: round(now.cpuMicros / bids, 1),
    ratio: round(now.cpuMicros / before.cpuMicros, 3),
  }
}
