/** Runs the alert rules against the cases in alerts.test.yaml, with Prometheus's own `promtool`. */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { hasTool, removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { manifests } from '../k8s/render.ts'

const read = (name: string): string => readFileSync(join(manifests, 'components/monitoring', name), 'utf8')
const { spec } = parse(read('alerts.yaml')) as { spec: { groups: { rules: { alert: string }[] }[] } }
const cases = read('alerts.test.yaml')
const hasPromtool = hasTool('promtool', 'promtool', ['--version'])

test('every alert has a case in which it fires', () => {
  const alerts = spec.groups.flatMap(({ rules }) => rules.map(({ alert }) => alert))
  const firing = [...cases.matchAll(/labels: 'ALERTS\{alertname="(\w+)", alertstate="firing"/g)]
  expect(new Set(firing.map(([, alert]) => alert))).toEqual(new Set(alerts))
})

test.skipIf(!hasPromtool)(
  'promtool sees each alert fire, and none in a healthy cluster',
  () => {
    const folder = temporaryFolder()
    onTestFinished(() => removeFolder(folder))
    writeFileSync(join(folder, 'rules.yaml'), stringify(spec))
    writeFileSync(join(folder, 'cases.yaml'), cases)
    const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', 'cases.yaml'], {
      cwd: folder,
      encoding: 'utf8',
    })
    expect(status, stdout + stderr).toBe(0)
  },
  120_000,
)
