/**
 * Builds the Dockerfile's images, even without access to an image registry.
 *
 * In that case a stand-in base image is assembled from Debian and npm packages, with the same C library and
 * Node.js. Only the base differs from a release image.
 */
import { execFileSync } from 'node:child_process'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  rmSync,
  symlinkSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { limits, podman, tryPodman } from './podman.ts'

const root = join(import.meta.dirname, '../..')

/** Built locally and reused by later runs. Remove it with `podman rmi`. */
export const standInBase = 'localhost/martillo-base:trixie-node26'
const certificates = '/etc/ssl/certs/ca-certificates.crt'

/** Takes some minutes. It needs root, debootstrap, and the registries of Debian and npm. */
async function makeBase(env: NodeJS.ProcessEnv): Promise<void> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'martillo-base-'))
  const system = join(folder.path, 'system')
  const run = (command: string, ...args: readonly string[]): void => {
    execFileSync(command, args, { env, stdio: ['ignore', 'ignore', 'inherit'] })
  }
  /** Unpacks an npm package, whose archive holds a folder named `package`. */
  const unpack = (name: string, to: string): void => {
    const packed = join(folder.path, name.replaceAll(/\W/g, '-'))
    mkdirSync(packed)
    run('npm', 'pack', '--silent', name, '--pack-destination', packed)
    mkdirSync(to, { recursive: true })
    run('tar', '-xzf', join(packed, readdirSync(packed)[0] as string), '-C', to, '--strip-components=1')
  }
  // Node links against libatomic, which a minimal Debian lacks.
  run('debootstrap', '--variant=minbase', '--include=ca-certificates,libatomic1', 'trixie', system)
  const local = join(system, 'usr/local')
  const npm = join(local, 'lib/node_modules/npm')
  unpack(`node-linux-${process.arch}@26`, join(folder.path, 'node'))
  copyFileSync(join(folder.path, 'node/bin/node'), join(local, 'bin/node'))
  unpack('npm@11', npm)
  for (const name of ['npm', 'npx'])
    symlinkSync(`../lib/node_modules/npm/bin/${name}-cli.js`, join(local, 'bin', name))
  // A registry may be behind a proxy that this machine trusts.
  if (existsSync(certificates)) copyFileSync(certificates, join(system, certificates))
  rmSync(join(system, 'var/cache/apt'), { recursive: true, force: true })
  rmSync(join(system, 'var/lib/apt/lists'), { recursive: true, force: true })
  const archive = join(folder.path, 'system.tar')
  run('tar', '-C', system, '-cf', archive, '.')
  await podman('import', '--change', `ENV NODE_EXTRA_CA_CERTS=${certificates}`, archive, standInBase)
}

/** Returns the name of the stand-in base image, which is made first if podman does not have it. `env` is for npm. */
export async function prepareStandInBase(env: NodeJS.ProcessEnv = process.env): Promise<string> {
  if ((await tryPodman('image', 'exists', standInBase)).code !== 0) await makeBase(env)
  return standInBase
}

/** Builds the Dockerfile, unchanged, on `base`. */
export async function buildImage(tag: string, base: string, ...options: readonly string[]): Promise<void> {
  const how = ['--isolation', 'chroot', ...limits, '--build-arg', `BASE=${base}`]
  await podman('build', ...how, ...options, '--tag', tag, root)
}

export interface Images {
  /** Two builds of the same sources under different versions. */
  readonly first: string
  readonly second: string
  readonly queue: string
  /** MB, with and without the base. */
  readonly sizeMb: number
  readonly ownSizeMb: number
}

/** `base` is an image that podman has or can pull. Default: the stand-in base image. */
export async function buildImages(base: string | undefined, note: (text: string) => void): Promise<Images> {
  if (base === undefined) note(`preparing ${standInBase}`)
  const from = base ?? (await prepareStandInBase())
  const build = async (tag: string, ...more: readonly string[]): Promise<string> => {
    note(`building ${tag}`)
    await buildImage(tag, from, ...more)
    return tag
  }
  const first = await build('localhost/martillo:drill-1', '--build-arg', 'VERSION=drill-1')
  const second = await build('localhost/martillo:drill-2', '--build-arg', 'VERSION=drill-2')
  const queue = await build('localhost/martillo-queue:drill', '--target', 'queue')
  const bytesOf = async (image: string): Promise<number> =>
    Number(await podman('image', 'inspect', '--format', '{{.Size}}', image))
  const [all, below] = await Promise.all([bytesOf(first), bytesOf(from)])
  return { first, second, queue, sizeMb: Math.round(all / 1e6), ownSizeMb: Math.round((all - below) / 1e6) }
}
