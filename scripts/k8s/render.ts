/**
 * Renders overlays with `kubectl kustomize`, or with `kustomize` if only that is installed.
 *
 * Variants with other components are built in a temporary copy, so the project's manifests are never
 * modified. Source: https://kubectl.docs.kubernetes.io/references/kustomize.
 */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parse, parseAllDocuments, stringify } from 'yaml'
import type { K8sObject } from './objects.ts'

export const manifests = join(import.meta.dirname, '../../k8s')

const tools = [
  { command: 'kubectl', probe: ['version', '--client'], args: ['kustomize'] },
  { command: 'kustomize', probe: ['version'], args: ['build'] },
] as const

/** Returns the installed rendering tool, if any. */
export function renderer(): (typeof tools)[number] | undefined {
  return tools.find(({ command, probe }) => spawnSync(command, probe, { stdio: 'ignore' }).status === 0)
}

export class RenderError extends Error {}

export interface Kustomization {
  readonly components: readonly string[]
  readonly images: readonly { readonly name: string; readonly newName?: string; readonly digest?: string }[]
}

export function kustomizationOf(folder: string): Kustomization {
  return parse(readFileSync(join(folder, 'kustomization.yaml'), 'utf8')) as Kustomization
}

/** The objects of a folder with a kustomization. Throws RenderError. */
export function render(folder: string): readonly K8sObject[] {
  const tool = renderer()
  if (tool === undefined)
    throw new RenderError('neither kubectl nor kustomize is installed: install one of them')
  const { status, stdout, stderr } = spawnSync(tool.command, [...tool.args, folder], {
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
  })
  if (status !== 0) throw new RenderError(`${folder}: ${stderr.trim()}`)
  return objectsIn(stdout)
}

/** Parses a multi-document YAML file. */
export function objectsIn(yaml: string): readonly K8sObject[] {
  return parseAllDocuments(yaml).map((document) => document.toJS() as K8sObject)
}

/** Renders an overlay with the components that `choose` returns instead of its own. */
export function renderWith(
  overlay: string,
  choose: (own: readonly string[]) => readonly string[],
): readonly K8sObject[] {
  using copy = mkdtempDisposableSync(join(tmpdir(), 'martillo-k8s-'))
  cpSync(manifests, copy.path, { recursive: true })
  const folder = join(copy.path, 'overlays', overlay)
  const kustomization = kustomizationOf(folder)
  const own = kustomization.components.map((path) => path.split('/').at(-1) as string)
  const components = choose(own).map((name) => `../../components/${name}`)
  writeFileSync(join(folder, 'kustomization.yaml'), stringify({ ...kustomization, components }))
  return render(folder)
}
