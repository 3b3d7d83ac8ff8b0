/** `npm run k8s:minikube`: builds this checkout, and deploys it to minikube. Source: k8s/README.md. */
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { parseArgs } from 'node:util'
import { Kubernetes } from '../pod-chaos/kubernetes.ts'
import { type CommandLine, findReady, runCommand } from '../pod-chaos/platform.ts'
import { manifests } from './render.ts'

/** The first release with the Traefik addon. */
const minikubeMin = '1.39.0'
const namespace = 'martillo-dev'

const help = `Usage: npm run k8s:minikube [-- OPTIONS]

Starts minikube, builds the images, applies k8s/trial, and prints a link that signs the first operator in.
Run it again to deploy a change; the data stays. It needs Docker, kubectl, and minikube ${minikubeMin} or later.

Options:
  --profile NAME  minikube's profile, which is also kubectl's context; default: minikube
  --cpus COUNT    CPUs of a new profile; default: 4
  --memory SIZE   memory of a new profile; default: 6g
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

  // `image load` can fail and still exit with 0.
  const image = `${name}:${newTag}`
  const loaded = (await runCommand([...minikube, 'image', 'ls'])).split(/\s+/)
  if (!loaded.some((one) => one === image || one.endsWith(`/${image}`)))
    throw new Error(
      `${image} did not arrive in minikube: check the free disk space, and read \`${minikube.join(' ')} logs\``,
    )
  return { name, newTag }
}

async function applyTrial(cluster: Kubernetes, images: readonly object[]): Promise<void> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'martillo-minikube-'))
  cpSync(manifests, join(folder.path, 'k8s'), { recursive: true })
  writeFileSync(join(folder.path, 'kustomization.yaml'), JSON.stringify({ resources: ['k8s/trial'], images }))
  console.log(await cluster.run('apply', '--kustomize', folder.path))
}

async function deploy({
  cpus,
  memory,
  profile,
}: Record<'cpus' | 'memory' | 'profile', string>): Promise<void> {
  // kubectl would take an empty context for the current one.
  if (profile === '') throw new Error('--profile needs a name')
  if (!/^(\d+|max|no-limit)$/.test(cpus)) throw new Error('--cpus needs a number, such as 4')
  if (!/^(\d+(\.\d+)?([kmg]i?)?b?|max|no-limit)$/i.test(memory))
    throw new Error('--memory needs a size, such as 6g')
  await checkTools()

  const minikube = ['minikube', `--profile=${profile}`] as const
  runVisibly(...minikube, 'start', `--cpus=${cpus}`, `--memory=${memory}`, '--keep-context')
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
    options: {
      profile: { type: 'string', default: 'minikube' },
      cpus: { type: 'string', default: '4' },
      memory: { type: 'string', default: '6g' },
      help: { type: 'boolean' },
    },
  })
  if (values.help) console.log(help)
  else await deploy(values)
} catch (error) {
  console.error(`k8s:minikube: ${(error as Error).message}`)
  process.exitCode = 1
}
