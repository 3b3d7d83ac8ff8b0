/**
 * `martillo check-config` prints every setting of a role with its meaning and value, or all validation
 * errors.
 *
 * It uses the same declarations as the role itself, and prints no secrets.
 *
 * Source: docs/internals/spec.md CONFIG5, CONFIG6.
 */
import { describeConfig } from '../../lib/runtime/config.ts'
import { knownVariables, type RoleName, roles } from '../roles.ts'
import { print, type Shell } from './shell.ts'

/** Rejects with ConfigError. */
export async function checkConfig(
  name: RoleName,
  options: { readonly json?: true },
  shell: Shell,
): Promise<void> {
  const role = await roles[name].load()
  const loaded = role.loadConfig({
    env: shell.io.env,
    origins: shell.origins,
    withoutOptions: true,
    known: await knownVariables(),
  })
  for (const line of describeConfig(role.sections, loaded)) {
    const { variable, value = '', doc, kind } = line
    const given = line.value === line.default ? '' : ` (default ${line.default ?? 'none'})`
    print(shell, options, { text: `${variable}=${value}${given}\n    ${doc} [${kind}]`, facts: line })
  }
}
