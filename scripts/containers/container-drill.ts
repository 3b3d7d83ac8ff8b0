/**
 * `scripts/container-drill`: a chaos test that runs the real images and manifests in containers, under load.
 *
 *     build ─► a single server ─► the overlay `dev` ─► kills ─► rolling upgrade ─► a lost volume ─► audit
 *
 * podman stands in for Kubernetes: each start of a pod gets a new address under the same names. Clients
 * connect through nginx. The test passes only if the audit is clean, no bid was refused because of the
 * faults, and a kubelet would have restarted no pod. Source: k8s/README.md, "Check".
 */
import { cpus, loadavg } from 'node:os'
import { parseArgs } from 'node:util'
import {
  type DrillReport,
  fieldOf,
  judge,
  openLimits,
  spreadsOf,
  summaryOf,
  warmUp,
} from '../../tests/chaos/drill.ts'
import type { Load } from '../../tests/chaos/load.ts'
import { patient } from '../../tests/chaos/with-monitors.ts'
import { until } from '../../tests/support/processes.ts'
import { renderWith } from '../k8s/render.ts'
import { connectBidders } from '../pod-chaos/bidders.ts'
import { killEachRole } from '../pod-chaos/kills.ts'
import { replaceVolume, rollAll, type Scene, toPlatform } from './faults.ts'
import { buildImages, type Images, standInBase } from './images.ts'
import { startWrongly } from './mistakes.ts'
import { limits, podman, tryPodman } from './podman.ts'
import { restoreAll } from './restore.ts'
import { RunningSite } from './site.ts'

const help = `Usage: scripts/container-drill [--base IMAGE] [--seed S] [--json]

Builds the images, runs the overlay k8s/overlays/dev in containers, and breaks and upgrades it while bidders bid. It needs
root, podman with iptables and catatonit, nginx, kubectl or kustomize, and npm run build.

Options:
  --base IMAGE  what the images are built on, as node:26-trixie-slim where podman can pull it; default: one like it, made
                by debootstrap and kept as ${standInBase}
  --seed S      of all chance; default: drawn and printed
  --json        one line of JSON
  --help        this text

Exit code: 0 passed, 1 failed, 2 wrong usage.
`

/** Tests the image as a single container with one volume, by running an auction. */
async function houseAlone({ first }: Images): Promise<void> {
  const name = `martillo-alone-${process.pid}`
  const volume = ['--volume', `${name}:/data`]
  await podman('run', '--detach', '--name', name, ...limits, ...volume, first)
  try {
    const sell = ['exec', name, 'martillo', 'auction', 'create', '--title', 'A clock', '--opening', '10']
    await until('a house alone sells', async () => (await tryPodman(...sell)).code === 0)
    await podman('stop', '--time', '60', name)
    const code = await podman('inspect', '--format', '{{.State.ExitCode}}', name)
    if (code !== '0') throw new Error(`a house alone ended with ${code}: ${await podman('logs', name)}`)
  } finally {
    await tryPodman('rm', '--force', '--time', '0', name)
    await tryPodman('volume', 'rm', '--force', name)
  }
}

async function startAll(site: RunningSite, { first, queue }: Images): Promise<void> {
  // The order does not matter, because each role waits for what it needs.
  const names = ['server', 'notifier', 'monitor', 'state']
  await Promise.all([site.start('queue', queue), ...names.map((name) => site.start(name, first))])
  await Promise.all(site.pods.map((pod) => pod.untilReady()))
}

async function breakAll(scene: Scene): Promise<void> {
  const { images, site } = scene
  await killEachRole(scene, toPlatform(site, images.first))

  // This is what the component `begun` sets in an overlay after its first start.
  site.configure({ MARTILLO_JOIN: 'true' })
  await rollAll(scene)
  await replaceVolume(scene)
}

async function drill(
  images: Images,
  options: { readonly seed: number; readonly note: (text: string) => void; readonly signal: AbortSignal },
): Promise<DrillReport> {
  const { seed, note } = options
  const site = await RunningSite.open(renderWith('dev', (own) => [...own, 'backup', 'chaos']))
  let load: Load | undefined
  let isGood = false
  try {
    site.configure({ ...openLimits, ...patient })
    note(`starting ${site.folder}`)
    await startAll(site, images)
    load = await connectBidders(toPlatform(site, images.first), {
      url: site.ingress?.url ?? '',
      seed,
      folder: site.folder,
    })
    const scene: Scene = { ...fieldOf(load, options), site, images }
    await warmUp(scene, { count: 40, fromMs: 6_000, toMs: 25_000 })
    await breakAll(scene).catch((error: Error) => scene.missed.push(`stopped: ${error.message}`))
    const { findings, counts } = await judge(scene)
    // A planned stop hands over its own auctions, so only the killed server may be declared dead.
    const reassigned = (await site.logOf('monitor')).split('"server_reassigned"').length - 1
    if (reassigned > 1) scene.missed.push(`monitors found ${reassigned} servers dead, and one was killed`)
    await restoreAll(scene).catch((error: Error) => scene.missed.push(`not restored: ${error.message}`))
    note('starting pods wrongly')
    const { faults, tried } = await startWrongly(site, images.second)
    const missed = [...scene.missed, ...site.faults, ...faults]
    isGood = missed.length === 0 && findings.length === 0
    return {
      drill: 'containers',
      passed: isGood,
      seed,
      counts: {
        imageMb: images.sizeMb,
        imageMbAboveBase: images.ownSizeMb,
        ...scene.counts,
        ...counts,
        startedWrongly: tried,
      },
      gapsMs: spreadsOf(scene),
      missed,
      machine: { cpus: cpus().length, loadAverage: Math.round(10 * (loadavg()[0] ?? 0)) / 10 },
      findings,
      ...(isGood ? {} : { folder: site.folder }),
    }
  } finally {
    await load?.close()
    await site.close({ keep: !isGood })
  }
}

async function main(): Promise<number> {
  let values: {
    readonly base?: string
    readonly seed?: string
    readonly json: boolean
    readonly help: boolean
  }
  let seed: number
  try {
    const text = { type: 'string' } as const
    const flag = { type: 'boolean', default: false } as const
    values = parseArgs({ options: { base: text, seed: text, json: flag, help: flag } }).values
    seed = Number(values.seed ?? 1 + Math.floor(Math.random() * 1e6))
    if (!Number.isSafeInteger(seed)) throw new Error(`--seed takes a number, not ${values.seed}`)
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${help}`)
    return 2
  }
  if (values.help) {
    process.stdout.write(help)
    return 0
  }
  // Containers end with this process.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))
  const note = (text: string): void => void process.stderr.write(`${text}\n`)
  note(`seed ${seed}`)
  const images = await buildImages(values.base, note)
  await houseAlone(images)
  const report = await drill(images, { seed, note, signal: new AbortController().signal })
  process.stdout.write(`${values.json ? JSON.stringify(report) : summaryOf(report)}\n`)
  return report.passed ? 0 : 1
}

try {
  process.exit(await main())
} catch (error) {
  process.stderr.write(`container-drill: ${(error as Error).message}\n`)
  process.exit(1)
}
