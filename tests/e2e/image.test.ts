/** Checks that the Dockerfile builds, that a container of it can run an auction, and that .dockerignore keeps every source file. */
import { spawnSync } from 'node:child_process'
import { cpSync, readFileSync, symlinkSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { limits, podman, tryPodman } from '../../scripts/containers/podman.ts'
import { sellToHighestBidder } from '../support/competing-bids.ts'
import { canBuildImages, imageForTest } from '../support/images.ts'
import { isLongRun } from '../support/long-run.ts'
import { builtMain, freePort, removeFolder, root, sourcesOf, temporaryFolder } from '../support/processes.ts'

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))

// Copies the files that .dockerignore leaves. Of its patterns this knows `*`, `!path`, `**/name` and `**/*.ending`.
function copyContext(): void {
  const lines = readFileSync(join(root, '.dockerignore'), 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
  expect(
    lines.filter((line) => !/^(!|\*\*\/)/.test(line)),
    'patterns that this test does not know',
  ).toEqual(['*'])

  for (const [at, line] of lines.entries()) {
    if (!line.startsWith('!')) continue

    // The last pattern that matches a file decides.
    const left = lines.slice(at).flatMap((later) => (later.startsWith('**/') ? [later.slice(3)] : []))
    const isLeft = (path: string): boolean =>
      path
        .split(sep)
        .some((name) => left.some((one) => name === one || (one[0] === '*' && name.endsWith(one.slice(1)))))
    cpSync(join(root, line.slice(1)), join(folder, line.slice(1)), {
      recursive: true,
      filter: (source) => !isLeft(relative(root, source)),
    })
  }
}

test('an image is built from the same sources as this build', () => {
  copyContext()
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  const { status, stderr } = spawnSync(process.execPath, ['scripts/build/build.mjs'], {
    cwd: folder,
    encoding: 'utf8',
  })
  expect(status, stderr).toBe(0)
  expect(sourcesOf(join(folder, 'dist'))).toEqual(sourcesOf(dirname(builtMain())))
})

test.runIf(isLongRun && canBuildImages())(
  'the image builds, takes competing bids on uWebSockets.js, names the winner and stops on SIGTERM',
  { timeout: 1_800_000 },
  async () => {
    const image = await imageForTest('house')
    const name = `martillo-image-${process.pid}`
    const port = await freePort()
    const url = `http://127.0.0.1:${port}`
    onTestFinished(async () => void (await tryPodman('rm', '--force', '--time', '0', '--volumes', name)))
    const options = [
      '--name',
      name,
      '--volume',
      '/data',
      '--network',
      'host',
      '--env',
      `MARTILLO_PORT=${port}`,
    ]
    await podman('run', '--detach', ...options, ...limits, image)
    const readPage = async () => (await fetch(url)).text()
    await expect.poll(readPage, { interval: 500, timeout: 240_000 }).toContain('<script')

    await sellToHighestBidder(await podman('exec', name, 'cat', '/data/operator.token'), url)
    expect(
      await podman('exec', name, 'martillo', 'auction', 'list', '--status', 'sold', '--url', url),
    ).toContain('A clock')
    expect(await podman('exec', name, 'cat', '/app/sbom.cdx.json')).toContain('pkg:npm/nodemailer@')

    await podman('stop', '--time', '120', name)
    expect(await podman('inspect', '--format', '{{.State.ExitCode}}', name)).toBe('0')
    const { stderr, stdout } = await tryPodman('logs', name)
    expect(stdout + stderr).toContain('Martillo is open at')
    expect(stdout + stderr).not.toContain('slow_carrier')
  },
)
