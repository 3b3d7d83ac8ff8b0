/** `npm run k8s:minikube`: builds this checkout, and deploys it to minikube. Source: k8s/README.md. */
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { parseArgs } from 'node:util'
import { Kubernetes } from '../pod-chaos/kubernetes.ts'
import { type CommandLine, findReady, runCommand } from '../pod-chaos/platform.ts'
import { manifests } from './render.ts'

/** The first release with the Traefik addon. */
const minikubeMin = '1.39.0'
const namespace = 'martillo-dev'

const help = `Usage: npm run k8s:minikube [-- --profile NAME]

Starts minikube, builds the images, applies k8s/trial, and prints a link that signs the first operator in.
Run it again to deploy a change; the data stays. It needs Docker, kubectl, and minikube ${minikubeMin} or later.

Options:
  --profile NAME  minikube's profile, which is also kubectl's context; default: minikube
  --help          this text
`

/** Prints a command, and runs it with its output on the terminal. */
function runVisibly(...[program, ...args]: CommandLine): void {
  console.log(`$ ${program} ${args.join(' ')}`)
  execFileSync(program, args, { cwd: dirname(manifests), stdio: 'inherit' })
}

async function checkTools(): Promise<void> {
  const missing = ['minikube', 'docker', 'kubectl'].filter((tool) => spawnSync(tool, ['--help']).error)
  if (missing.length > 0) throw new Error(`install ${missing.join(' and ')} first`)

  const version = await runCommand(['minikube', 'version', '--short'])
  if (version.localeCompare(`v${minikubeMin}`, 'en', { numeric: true }) < 0)
    throw new Error(`minikube ${version} has no Traefik addon: install ${minikubeMin} or later`)
}

/** Tags the image by its id, so that Kubernetes replaces the Pods when the image has changed. */
async function loadImage(
  minikube: CommandLine,
  name: string,
  target: string,
): Promise<{ name: string; newTag: string }> {
  runVisibly('docker', 'build', `--target=${target}`, `--tag=${name}:dev`, '.')
  const id = await runCommand(['docker', 'image', 'inspect', '--format={{.Id}}', `${name}:dev`])
  const newTag = `dev-${id.slice(-12)}`
  runVisibly('docker', 'tag', `${name}:dev`, `${name}:${newTag}`)
  runVisibly(...minikube, 'image', 'load', '--overwrite=false', `${name}:${newTag}`)
  return { name, newTag }
}

async function applyTrial(cluster: Kubernetes, images: readonly object[]): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'martillo-minikube-'))
  try {
    cpSync(manifests, join(folder, 'k8s'), { recursive: true })
    writeFileSync(join(folder, 'kustomization.yaml'), JSON.stringify({ resources: ['k8s/trial'], images }))
    console.log(await cluster.run('apply', '--kustomize', folder))
  } finally {
    rmSync(folder, { recursive: true })
  }
}

async function deploy(profile: string): Promise<void> {
  // kubectl would take an empty context for the current one.
  if (profile === '') throw new Error('--profile needs a name')
  await checkTools()

  const minikube = ['minikube', `--profile=${profile}`] as const
  runVisibly(...minikube, 'start', '--cpus=4', '--memory=6g', '--keep-context')
  for (const addon of ['traefik', 'metrics-server']) runVisibly(...minikube, 'addons', 'enable', addon)
  const images = [
    await loadImage(minikube, 'martillo', 'house'),
    await loadImage(minikube, 'martillo-queue', 'queue'),
  ]

  const cluster = new Kubernetes(profile, namespace)
  await applyTrial(cluster, images)
  console.log('Waiting until all Pods are ready. This can take some minutes.')
  await cluster.waitUntilReady()

  const { enter } = await findReady(cluster, 'server')
  console.log(`
Martillo is running. Add this line to your hosts file:

  ${await runCommand([...minikube, 'ip'])} martillo.test

With the Docker driver on macOS or Windows, use 127.0.0.1 instead, and keep \`${minikube.join(' ')} tunnel\` running.

${await runCommand([...enter, 'martillo', 'sign-in'])}

To see a sale survive failures: npm run k8s:chaos -- --context ${profile} --namespace ${namespace}`)
}

try {
  const { values } = parseArgs({
    options: { profile: { type: 'string', default: 'minikube' }, help: { type: 'boolean' } },
  })
  if (values.help) console.log(help)
  else await deploy(values.profile)
} catch (error) {
  console.error(`k8s:minikube: ${(error as Error).message}`)
  process.exitCode = 1
}
