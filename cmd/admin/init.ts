/**
 * `martillo init`: writes a configuration file for `--config`.
 *
 * Invariant: it never overwrites a file, and the new one changes nothing until a line is uncommented.
 */
import { existsSync, writeFileSync } from 'node:fs'
import { CliFailure, exitCodes } from '../../clients/cli/index.ts'
import { describeConfig } from '../../lib/runtime/config.ts'
import { type RoleName, roles } from '../roles.ts'
import { print, type Shell } from './shell.ts'

export async function writeConfig(
  name: RoleName,
  file: string,
  options: { readonly json?: true },
  shell: Shell,
): Promise<void> {
  if (existsSync(file))
    throw new CliFailure(exitCodes.usage, `${file} exists (edit it, or name another file)`)
  const command = `martillo ${name} --config ${file}`
  const lines = describeConfig((await roles[name].load()).sections)
  // Two sections may share a variable.
  const settings = [...new Map(lines.map((line) => [line.variable, line])).values()].map(
    (line) => `# ${line.doc} [${line.kind}]\n#${line.variable}=${line.default ?? ''}\n`,
  )
  const head = `# Settings for: ${command}\n# Uncomment a line to change it. Options and the environment take precedence.\n`
  // The operator may add secrets to this file later.
  writeFileSync(file, [head, ...settings].join('\n'), { mode: 0o600, flag: 'wx' })
  print(shell, options, {
    text: `wrote ${file}; edit it, then run: ${command}`,
    facts: { event: 'written', file },
  })
}
