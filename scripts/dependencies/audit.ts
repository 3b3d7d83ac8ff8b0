/**
 * `npm run tool -- audit [OPTIONS]` runs `npm audit` on the packages that ship, which the build lists in dist/sbom.cdx.json.
 * The options, the output and the exit code are those of `npm audit`.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

interface Component {
  readonly name: string
  readonly version: string
}

/** Writes a project that depends on exactly these packages. Aliases let it have several versions of one package. */
function writeProject(folder: string, components: readonly Component[]): void {
  const dependencies: Record<string, string> = {}
  const packages: Record<string, object> = { '': { dependencies } }
  for (const { name, version } of components) {
    const alias = `${name}-${version}`
    dependencies[alias] = `npm:${name}@${version}`
    packages[`node_modules/${alias}`] = { name, version }
  }
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ dependencies }))
  writeFileSync(join(folder, 'package-lock.json'), JSON.stringify({ lockfileVersion: 3, packages }))
}

const sbom = new URL('../../dist/sbom.cdx.json', import.meta.url)
if (!existsSync(sbom)) {
  console.error('dist/sbom.cdx.json is missing. Run `npm run build` first.')
  process.exit(1)
}
const { components } = JSON.parse(readFileSync(sbom, 'utf8')) as { readonly components: Component[] }
console.error(`Auditing the ${components.length} packages that ship.`)

const folder = mkdtempSync(join(tmpdir(), 'martillo-audit-'))
try {
  writeProject(folder, components)
  const { status } = spawnSync(
    'npm',
    ['audit', '--package-lock-only', '--prefix=.', ...process.argv.slice(2)],
    {
      cwd: folder,
      stdio: 'inherit',
      shell: process.platform === 'win32',
    },
  )
  process.exitCode = status ?? 1
} finally {
  rmSync(folder, { recursive: true, force: true })
}
