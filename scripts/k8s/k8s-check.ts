/**
 * `npm run k8s:check`: checks the manifests in k8s/ without a cluster.
 *
 * It checks every overlay as it is and with its optional components, and also runs kubeconform if that is
 * installed. It prints one line per variant and one per problem, and exits with 0 only if there are no
 * problems.
 *
 * Source: k8s/README.md, "Check".
 */
import { spawnSync } from 'node:child_process'
import { parseArgs } from 'node:util'
import { faultsOf } from './check.ts'
import type { K8sObject } from './objects.ts'
import { manifests, RenderError, render, renderer, renderWith } from './render.ts'
import { unknownFields } from './schemas.ts'

const help = `Usage: npm run --silent k8s:check [-- FOLDER…]

Renders each overlay of k8s/overlays with its gateway, also with the components that it leaves out, and checks every object: its schema,
what it refers to, and its settings, ports, probes, stops and network policies against what the roles do.
With FOLDER: the kustomizations there, for overlays of your own.

It needs kubectl or kustomize, and no cluster. Exit code: 0 all valid, 1 faults, 2 wrong usage or no tool.
`

interface Subject {
  readonly title: string
  /** Whether images must be named by digest, as they are after a promotion. */
  readonly isByDigest: boolean
  read(): readonly K8sObject[]
}

const without =
  (...left: readonly string[]) =>
  (own: readonly string[], more: readonly string[]): readonly string[] => [
    ...own.filter((name) => !left.includes(name)),
    ...more,
  ]

/** Variants to check: an overlay, the components to add, and those to remove. */
const variants: readonly (readonly [overlay: string, more: readonly string[], left: readonly string[]])[] = [
  ['dev', ['begun'], []],
  ['dev', ['chaos'], []],
  ['dev', ['gateway'], ['traefik']],
  ['dev', ['cluster-tls', 'monitoring', 'backup'], []],
  ['prd', ['begun'], []],
  ['prd', ['cluster-tls'], []],
  ['prd', ['monitoring'], []],
  ['prd', ['after-sale', 'cluster-tls', 'monitoring'], []],
  ['prd', ['after-sale', 'after-sale-by-backlog'], []],
  ['prd', ['notifier-by-queue'], []],
  ['prd', ['servers-by-sockets'], []],
  ['prd', ['ingress', 'ingress-tls'], []],
  ['prd', ['webhook-key', 'continuous-backup'], []],
  ['prd', ['cluster-tls', 'monitoring', 'begun', 'notifier-by-queue', 'servers-by-sockets'], []],
]

function subjects(): readonly Subject[] {
  const overlays = ['dev', 'uat', 'prd'].map((name) => ({
    title: `k8s/overlays/${name}`,
    isByDigest: name !== 'dev',
    read: () => [
      ...render(`${manifests}/overlays/${name}`),
      ...(name === 'dev' ? [] : render(`${manifests}/gateways/${name}`)),
    ],
  }))
  const others = variants.map(([overlay, more, left]) => ({
    title: `k8s/overlays/${overlay} with ${more.join(', ')}${left.length > 0 ? ` for ${left.join(', ')}` : ''}`,
    isByDigest: overlay !== 'dev',
    read: () => renderWith(overlay, (own) => without(...left)(own, more)),
  }))
  return [...overlays, ...others]
}

/** What kubeconform finds, where it is installed. */
function conformFaults(objects: readonly K8sObject[]): readonly string[] {
  const input = objects.map((object) => JSON.stringify(object)).join('\n---\n')
  const args = ['-strict', '-ignore-missing-schemas', '-kubernetes-version', '1.32.0', '-']
  const { error, status, stdout } = spawnSync('kubeconform', args, { input, encoding: 'utf8' })
  return error !== undefined || status === 0 ? [] : stdout.trim().split('\n')
}

async function main(): Promise<number> {
  let folders: readonly string[]
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: { help: { type: 'boolean', default: false } },
    })
    if (values.help) {
      process.stdout.write(help)
      return 0
    }
    folders = positionals
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${help}`)
    return 2
  }
  if (renderer() === undefined) {
    process.stderr.write('k8s:check: neither kubectl nor kustomize is installed: install one of them\n')
    return 2
  }
  const given = folders.map((folder) => ({ title: folder, isByDigest: false, read: () => render(folder) }))
  let failed = 0
  /** Variants of an overlay have most objects in common. */
  const seen = new Set<string>()
  for (const { title, isByDigest, read } of given.length > 0 ? given : subjects()) {
    let faults: readonly string[]
    let count = 0
    try {
      const objects = read()
      count = objects.length
      faults = [...(await faultsOf(objects, isByDigest)), ...conformFaults(objects)]
      const fresh = objects.filter((object) => !seen.has(JSON.stringify(object)))
      if (faults.length === 0) faults = unknownFields(fresh)
      for (const object of fresh) seen.add(JSON.stringify(object))
    } catch (error) {
      if (!(error instanceof RenderError)) throw error
      faults = [error.message]
    }
    process.stdout.write(`${faults.length === 0 ? 'ok  ' : 'FAIL'} ${title}: ${count} objects\n`)
    for (const fault of faults) process.stdout.write(`     ${fault}\n`)
    if (faults.length > 0) failed++
  }
  return failed > 0 ? 1 : 0
}

process.exit(await main())
