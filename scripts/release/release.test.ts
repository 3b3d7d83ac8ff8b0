/** The release workflow, its set-up script and the launchers, as far as they can be checked without their systems. */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { hasTool, removeFolder, root, temporaryFolder } from '../../tests/support/processes.ts'
import { launchers } from '../download/build.ts'

const hasBash = hasTool('bash', '/bin/bash', ['--version'])
const isGitCheckout = hasTool('git, and a clone', 'git', ['-C', root, 'rev-parse'])

/** A folder of programs that only print how they were called. */
function fakePrograms(...names: readonly string[]): string {
  const folder = temporaryFolder()
  onTestFinished(() => removeFolder(folder))
  for (const name of names)
    writeFileSync(join(folder, name), `#!/bin/sh\necho "${name} $*" >&2\n`, { mode: 0o755 })
  return folder
}

it('the downloads wait only for the tests, and npm needs no token', () => {
  const text = readFileSync(join(root, '.github/workflows/release.yml'), 'utf8')
  const { jobs } = parse(text)
  const listNeeded = (job: string): string[] =>
    [jobs[job].needs ?? []].flat().flatMap((name) => [name, ...listNeeded(name)])
  expect(listNeeded('downloads')).toEqual(['release', 'test'])
  expect(jobs.npm.permissions['id-token']).toBe('write')
  expect(text).not.toContain('secrets.')
})

it('the image and the downloads are checked before they leave, and the image has the base that was tested', () => {
  const { jobs } = parse(readFileSync(join(root, '.github/workflows/release.yml'), 'utf8'))
  const readScript = (job: string): string => jobs[job].steps.map(({ run = '' }) => run).join('\n')

  expect(readScript('downloads')).toMatch(/--check-uws.*gh release upload/s)
  expect(readScript('certify')).toMatch(/--build-arg BASE="\$BASE".*uws:check.*docker push/s)
  expect(jobs.certify.env.BASE).toContain('needs.test.outputs.base')
  expect(readScript('test')).toMatch(/RepoDigests.*TEST_BASE_IMAGE=.*test:peers/s)
})

it.runIf(hasBash)(
  'the set-up script asks for no browser package where Chrome and Firefox are installed, as on Ubuntu',
  () => {
    const bin = fakePrograms(
      'apt-get',
      'apt-cache',
      'sudo',
      'id',
      'npm',
      'python3',
      'stripe-mock',
      'google-chrome',
      'firefox',
    )
    // Without mktemp, the script's own pip would be /bin/pip, which would install into the system.
    for (const name of ['env', 'grep', 'mktemp'])
      symlinkSync(
        execFileSync('/bin/bash', ['-c', `type -P ${name}`], { encoding: 'utf8' }).trim(),
        join(bin, name),
      )
    const { stderr } = spawnSync('/bin/bash', ['-c', '. .ci/setup.sh peers'], {
      cwd: root,
      env: { PATH: bin, TMPDIR: bin },
      encoding: 'utf8',
    })
    const installed = /apt-get install.*/.exec(stderr)?.[0]
    expect(installed).toContain('podman')
    expect(installed).not.toMatch(/firefox|chromium/)
  },
)

it.runIf(hasBash)(
  'the launcher for macOS clears the quarantine mark from its own folder before it starts',
  () => {
    const bin = fakePrograms('martillo')
    const folder = join(bin, 'My download')
    mkdirSync(folder)
    symlinkSync(join(bin, 'martillo'), join(folder, 'martillo'))
    writeFileSync(join(bin, 'xattr'), '#!/bin/sh\necho "$1|$2|$3"\n', { mode: 0o755 })
    const launcher = join(folder, 'Start Martillo.command')
    writeFileSync(launcher, launchers['darwin']?.['Start Martillo.command'] ?? '', { mode: 0o755 })
    const { stderr, stdout } = spawnSync(launcher, { cwd: bin, env: { PATH: bin }, encoding: 'utf8' })
    expect(stdout).toBe(`-dr|com.apple.quarantine|${folder}\n`)
    expect(stderr).toContain('martillo start --lan')
  },
)

it.runIf(hasBash).each([
  ['apt-get', 'sudo apt-get install libatomic1'],
  ['dnf', 'sudo dnf install libatomic'],
  ['pacman', 'install it with your package manager'],
])('without libatomic, the launcher for Linux says how to install it (%s)', (manager, advice) => {
  const folder = fakePrograms(manager)
  mkdirSync(join(folder, 'app'))
  const failure = 'node: error while loading shared libraries: libatomic.so.1: cannot open shared object file'
  writeFileSync(join(folder, 'app/node'), `#!/bin/sh\necho '${failure}' >&2\nexit 127\n`, { mode: 0o755 })
  const launcher = join(folder, 'martillo')
  writeFileSync(launcher, launchers['linux']?.['martillo'] ?? '', { mode: 0o755 })
  const run = () => spawnSync(launcher, ['start'], { env: { PATH: folder }, encoding: 'utf8' })

  const { status, stderr } = run()
  expect(status).toBe(1)
  expect(stderr.split('\n')).toEqual([expect.stringContaining(advice), ''])

  writeFileSync(join(folder, 'app/node'), '#!/bin/sh\necho "$*"\n')
  expect(run()).toMatchObject({ status: 0, stdout: `${folder}/app/dist/main.js start\n` })
})

it.runIf(isGitCheckout)(
  'nothing tells a user to run npx with our name, which anyone could register on npm',
  () => {
    const paths = ['.', ':!CHANGELOG.md', ':!tests', ':!*.test.ts']
    const found = spawnSync('git', ['grep', '-nE', 'npx (-y |--yes )?martillo', '--', ...paths], {
      cwd: root,
      encoding: 'utf8',
    })
    expect(found.stdout).toBe('')
  },
)

it.runIf(isGitCheckout)('a checkout on Windows has the bytes of the repository', () => {
  const git = (...args: string[]) => execFileSync('git', ['-c', 'core.autocrlf=true', ...args], { cwd: root })
  const files = ['.ci/run', 'cmd/main.ts', 'clients/cli/testdata/small-sale.csv', 'docs/pictures/sale.png']
  for (const file of files) {
    const checkedOut = git('cat-file', '--filters', `HEAD:${file}`)
    expect(checkedOut.equals(git('cat-file', 'blob', `HEAD:${file}`)), file).toBe(true)
  }
})
