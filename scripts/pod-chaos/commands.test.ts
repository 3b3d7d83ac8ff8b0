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

function run(script: string, args: readonly string[], minikubeVersion = 'v1.39.0') {
  const folder = temporaryFolder()
  onTestFinished(() => removeFolder(folder))
  const log = join(folder, 'calls')
  writeFileSync(log, '')

  const outputs = {
    kubectl: JSON.stringify({ items: [pod, pod, pod] }),
    minikube: minikubeVersion,
    docker: 'sha256:0123456789ab',
  }
  for (const [name, output] of Object.entries(outputs))
    writeFileSync(join(folder, name), `#!/bin/sh\necho "${name} $*" >> '${log}'\necho '${output}'\n`, {
      mode: 0o755,
    })

  const { status, stderr } = spawnSync(
    process.execPath,
    ['--import', 'tsx', `scripts/k8s/${script}.ts`, ...args],
    {
      cwd: root,
      env: { PATH: folder },
      encoding: 'utf8',
    },
  )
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

    it('an old minikube is refused before it starts', () => {
      expect(run('k8s-minikube', [], 'v1.9.2')).toMatchObject({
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
