/**
 * `scripts/promote.ts`: promotes certified images from one environment to the next.
 *
 * The rules are in k8s/promotion.ts. This file has the command line, and asks a cluster which images it runs.
 * The exit code is 0 only if the step succeeded or nothing differs. Source: k8s/README.md, "Promote an
 * image".
 */
import { spawnSync } from 'node:child_process'
import { hostname, userInfo } from 'node:os'
import { parseArgs } from 'node:util'
import type { K8sObject } from './k8s/objects.ts'
import { workloadsOf } from './k8s/objects.ts'
import { type Environment, environments, noDigest, Promotion, PromotionError } from './k8s/promotion.ts'
import { manifests } from './k8s/render.ts'

const help = `Usage: node scripts/promote.ts VERB [options]

  FROM TO                      put what is certified in FROM into TO's overlay: dev uat, or uat prd
  certify dev NAME@sha256:…    say that an image passed its tests: --run URL --passed N [--failed N]
  certify uat                  the same of the image that uat has
  back ENVIRONMENT             return to the image that it had before; --reason
  accept ENVIRONMENT           record changes of its overlay's own settings; --reason
  verify                       name every difference between overlays, records, and what runs

Options:
  --run URL      where the run of the tests is
  --passed N     how many passed          --failed N   how many did not (default: 0)
  --reason TEXT  why                      --by NAME    who (default: user@machine)
  --folder PATH  the manifests (default: k8s)
  --help         this text

Each move writes a record into k8s/records: commit it with the overlay. Exit code: 0 done, 1 refused or different, 2 wrong usage.
`

class UsageError extends Error {}

function environmentOf(text: string | undefined): Environment {
  const found = environments.find((name) => name === text)
  if (found === undefined)
    throw new UsageError(`an environment is one of ${environments.join(', ')}, not ${text}`)
  return found
}

/**
 * Returns the images running in an environment's namespace, or undefined if there are none or no cluster
 * responds.
 */
function runningIn(environment: Environment): ReadonlySet<string> | undefined {
  const args = [
    'get',
    'deployments,statefulsets',
    '--namespace',
    `martillo-${environment}`,
    '--output',
    'json',
  ]
  const { error, status, stdout } = spawnSync('kubectl', ['--request-timeout=5s', ...args], {
    encoding: 'utf8',
  })
  if (error !== undefined || status !== 0) return undefined
  const { items } = JSON.parse(stdout) as { items: readonly K8sObject[] }
  const images = workloadsOf(items).flatMap(({ pod }) => pod.containers.map(({ image }) => image))
  return images.length === 0 ? undefined : new Set(images)
}

function verify(promotion: Promotion): number {
  const drifts = [...promotion.drifts()]
  for (const environment of environments.slice(1)) {
    const { image, digest } = promotion.imageOf(environment)
    const running = runningIn(environment)
    if (running === undefined) process.stderr.write(`${environment}: no cluster says what runs\n`)
    for (const one of running ?? [])
      if (one !== `${image}@${digest}`)
        drifts.push(`${environment}: ${one} runs, and the overlay has ${digest}`)
    if (digest === noDigest) process.stderr.write(`${environment}: nothing was promoted yet\n`)
  }
  for (const drift of drifts) process.stdout.write(`${drift}\n`)
  return drifts.length > 0 ? 1 : 0
}

function run(): number {
  const text = { type: 'string' } as const
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      run: { ...text, default: '' },
      passed: { ...text, default: '0' },
      failed: { ...text, default: '0' },
      reason: text,
      by: text,
      folder: { ...text, default: manifests },
      help: { type: 'boolean', default: false },
    },
  })
  const [verb, first, second] = positionals
  if (values.help || verb === undefined) {
    process.stdout.write(help)
    return values.help ? 0 : 2
  }
  const by = values.by ?? `${userInfo().username}@${hostname()}`
  const promotion = new Promotion({ folder: values.folder, by, now: () => new Date() })
  const reason = (): string => {
    if (values.reason === undefined) throw new UsageError('say why: --reason TEXT')
    return values.reason
  }
  const tests = { url: values.run, passed: Number(values.passed), failed: Number(values.failed) }
  if (verb === 'verify') return verify(promotion)
  const record =
    verb === 'certify'
      ? promotion.certify(environmentOf(first), tests, second)
      : verb === 'back'
        ? promotion.back(environmentOf(first), reason())
        : verb === 'accept'
          ? promotion.accept(environmentOf(first), reason())
          : promotion.promote(environmentOf(verb), environmentOf(first), values.reason)
  process.stdout.write(`${record.environment}: ${record.act} ${record.image}@${record.digest}\n`)
  return 0
}

try {
  process.exit(run())
} catch (error) {
  const isRefused = error instanceof PromotionError
  if (!isRefused && !(error instanceof UsageError) && !(error instanceof TypeError)) throw error
  process.stderr.write(`promote: ${(error as Error).message}\n`)
  process.exit(isRefused ? 1 : 2)
}
