/** The two commands for minikube, with programs that record their calls in place of kubectl, minikube and Docker. */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { hasTool, removeFolder, root, temporaryFolder } from '../../tests/support/processes.ts'

const pod = {
  metadata: { name: 'one' },
  spec: {},
  status: { podIP: '127.0.0.1', containerStatuses: [{ ready: true, restartCount: 0 }] },
}

/** `replies` has shell commands, by the words of the calls that they answer. */
function run(script: string, args: readonly string[], replies: Record<string, string> = {}) {
  const folder = temporaryFolder()
  onTestFinished(() => removeFolder(folder))
  const log = join(folder, 'calls')
  writeFileSync(log, '')

  const outputs = {
    kubectl: JSON.stringify({ items: [pod, pod, pod] }),
    minikube: 'v1.39.0',
    docker: 'sha256:0123456789ab',
  }
  const images = 'echo docker.io/library/martillo:dev-0123456789ab martillo-queue:dev-0123456789ab'
  const cases = Object.entries({ 'image ls': images, ...replies })
    .map(([words, reply]) => `*'${words}'*) ${reply};;`)
    .join(' ')
  for (const [name, output] of Object.entries(outputs))
    writeFileSync(
      join(folder, name),
      `#!/bin/sh\necho "${name} $*" >> '${log}'\ncase "$*" in ${cases} *) echo '${output}';; esac\n`,
      {
        mode: 0o755,
      },
    )

  const { status, stderr } = spawnSync(process.execPath, [`scripts/k8s/${script}.ts`, ...args], {
    cwd: root,
    env: { PATH: folder },
    encoding: 'utf8',
  })
  const calls = readFileSync(log, 'utf8')
    .split('\n')
    .filter((call) => call !== '' && !call.endsWith('--help'))
  return { status, stderr, calls }
}

describe.runIf(hasTool('sh', '/bin/sh', ['-c', ':']))(
  'the commands for minikube',
  { timeout: 120_000 },
  () => {
    it('the deployment names its context in every call, and loads images by their id', () => {
      const { calls, status } = run('k8s-minikube', ['--profile', 'trial'])
      expect(status).toBe(0)
      expect(calls).toContain(
        'minikube --profile=trial image load --overwrite=false martillo:dev-0123456789ab',
      )
      expect(calls.at(-1)).toContain('martillo sign-in')
      for (const call of calls.filter((one) => one.startsWith('kubectl')))
        expect(call).toMatch(/^kubectl --context=trial --namespace=martillo-dev /)
    })

    it('minikube gets the chosen size, and nothing is applied if an image did not arrive', () => {
      const { calls, stderr } = run('k8s-minikube', ['--cpus=2', '--memory=3g'], { 'image ls': 'echo' })
      expect(calls).toContain('minikube --profile=minikube start --cpus=2 --memory=3g --keep-context')
      expect(stderr).toContain('martillo:dev-0123456789ab did not arrive')
      expect(calls.join()).not.toContain('kubectl')
    })

    it('a failed rollout prints the events and logs of the Pods that are not ready', () => {
      const crashed = { metadata: { name: 'two' }, status: { containerStatuses: [{ restartCount: 3 }] } }
      const { status, stderr } = run('k8s-minikube', [], {
        rollout: 'exit 1',
        'get pods': `echo '${JSON.stringify({ items: [pod, crashed] })}'`,
        'name=two': 'echo BackOff',
        '--previous': 'echo disk full',
        logs: 'exit 1',
      })
      expect(status).toBe(1)
      expect(stderr).toMatch(/Events of two:\nBackOff.*disk full.*martillo-queue is not ready/s)
      expect(stderr).not.toContain('Events of one')
    })

    it('an old minikube is refused before it starts', () => {
      expect(run('k8s-minikube', [], { version: 'echo v1.9.2' })).toMatchObject({
        status: 1,
        calls: ['minikube version --short'],
      })
    })

    it('the chaos test never uses the current context', () => {
      expect(run('k8s-chaos', ['--context=', '--namespace=martillo-dev'])).toMatchObject({
        status: 2,
        calls: [],
      })
    })

    it('the chaos test only reads from a deployment that is not prepared for it', () => {
      const { calls, stderr } = run('k8s-chaos', ['--context=live', '--namespace=martillo-prd'])
      expect(stderr).toContain('lacks the component `chaos`')
      expect(calls.map((call) => call.split(' ')[3])).toEqual(['get', 'get'])
    })
  },
)
