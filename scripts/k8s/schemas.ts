/**
 * Validates each object against the schema of its kind.
 *
 * The schemas check values but allow unknown fields, which the API server rejects, so those are found with
 * the generated TypeScript types. Unknown kinds and removed API versions always fail.
 *
 * Source: the OpenAPI schemas of Kubernetes and of each operator, as packaged by `kubernetes-models`.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type K8sObject, titleOf } from './objects.ts'

const require = createRequire(import.meta.url)
const packages = fileURLToPath(new URL('../../node_modules', import.meta.url))

/** API versions that Kubernetes 1.32 and later serve. The package also has removed versions. */
const served = new Set(['v1', 'apps/v1', 'batch/v1', 'autoscaling/v2', 'policy/v1', 'networking.k8s.io/v1'])

/** The operators' API versions, and the package with the schemas of each. */
const operators: Readonly<Record<string, string>> = {
  'cert-manager.io/v1': '@kubernetes-models/cert-manager',
  'monitoring.coreos.com/v1': '@kubernetes-models/prometheus-operator',
  'keda.sh/v1alpha1': '@kubernetes-models/keda',
  'gateway.networking.k8s.io/v1': '@kubernetes-models/gateway-api',
}

/** The package with Envoy Gateway's schemas has heavy dependencies, so only an API server checks these kinds. */
const isUnchecked = ({ apiVersion, kind }: K8sObject): boolean =>
  apiVersion === 'gateway.envoyproxy.io/v1alpha1' && ['BackendTrafficPolicy', 'EnvoyProxy'].includes(kind)

const packageOf = (apiVersion: string): string | undefined =>
  served.has(apiVersion) ? 'kubernetes-models' : operators[apiVersion]

type Model = new (object: K8sObject) => { validate(): void }

export function schemaFaults(object: K8sObject): readonly string[] {
  if (isUnchecked(object)) return []

  const { apiVersion, kind } = object
  const title = titleOf(object)
  const folder = packageOf(apiVersion)
  if (folder === undefined) return [`${title}: no cluster serves ${apiVersion}`]
  let models: Readonly<Record<string, Model>>
  try {
    // The packages export their modules only to `import`, so `require` needs the path.
    models = require(fileURLToPath(import.meta.resolve(`${folder}/${apiVersion}/${kind}`)))
  } catch {
    return [`${title}: ${apiVersion} has no ${kind}`]
  }
  const Kind = models[kind] as Model
  try {
    new Kind(withoutLineEnds(object)).validate()
    return []
  } catch (error) {
    return [`${title}: ${(error as Error).message}`]
  }
}

/** Kustomize wraps long Secret values, which the API server accepts but the schema does not. */
function withoutLineEnds(object: K8sObject): K8sObject {
  if (object.kind !== 'Secret') return object
  const data = Object.entries(object.data ?? {}).map(([key, value]) => [key, value.replaceAll(/\s/g, '')])
  return { ...object, data: Object.fromEntries(data) }
}

/**
 * Finds unknown fields by compiling each object as a TypeScript literal on its own line, which triggers
 * excess property checks. Takes a second or two for any number of objects. They must have passed
 * `schemaFaults`.
 */
export function unknownFields(all: readonly K8sObject[]): readonly string[] {
  const objects = all.filter((object) => !isUnchecked(object))
  const folder = mkdtempSync(join(tmpdir(), 'martillo-fields-'))
  const lines = objects.map((object, at) => {
    const { apiVersion, kind } = object
    const source = JSON.stringify(`${packageOf(apiVersion)}/${apiVersion}/${kind}`)
    const type = `import(${source}).I${kind}`
    return `export const object${at}: ${type} = ${JSON.stringify(object)}`
  })
  const compilerOptions = {
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    types: [],
    target: 'es2023',
    module: 'esnext',
    moduleResolution: 'bundler',
    paths: { '*': [`${packages}/*`] },
  }
  try {
    writeFileSync(join(folder, 'objects.ts'), lines.join('\n'))
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['objects.ts'] }))
    const args = [join(packages, 'typescript/bin/tsc'), '--pretty', 'false', '--project', folder]
    const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' })
    const found = [...stdout.matchAll(/objects\.ts\((\d+),\d+\): error \w+: (.*)/g)].map(
      ([, line, message]) => {
        const object = objects[Number(line) - 1]
        return `${object === undefined ? 'an object' : titleOf(object)}: ${message}`
      },
    )
    return status === 0 || found.length > 0 ? found : [`the types could not be checked: ${stdout}`]
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
