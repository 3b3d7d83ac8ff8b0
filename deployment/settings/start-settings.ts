/**
 * Adds inherited settings to a machine's own, as if they stood in its environment. A new setting is inherited without
 * code of its own.
 *
 * Source: docs/internals/spec.md MEMBERS20.
 */
import { attempt, pick, pickBy } from 'es-toolkit'
import {
  ConfigError,
  type ConfigSections,
  type ConfigSources,
  type LoadedConfig,
  listDeploymentValues,
  loadConfig,
  variableOf,
} from '../../lib/runtime/config.ts'

function listInheritedDeclarations(sections: ConfigSections) {
  return Object.entries(sections).flatMap(([section, { settings }]) =>
    Object.entries(settings)
      .filter(([, { notInherited, scope }]) => scope !== 'machine' && notInherited === undefined)
      .map(([key, setting]) => ({ section, key, variable: variableOf(key, setting) })),
  )
}

/** By variable, the text of each setting that other members inherit from this configuration. Secrets are among them. */
export function listOfferedTexts(
  sections: ConfigSections,
  loaded: Parameters<typeof listDeploymentValues>[1],
): Record<string, string> {
  const changed = listDeploymentValues(sections, loaded)
  const offered = listInheritedDeclarations(sections).filter(({ variable }) => variable in changed)

  // An empty text would count as unset, so an empty list is a lone comma.
  return Object.fromEntries(
    offered.map(({ key, section, variable }) => [variable, String(loaded[section]?.[key]) || ',']),
  )
}

/** Throws `ConfigError` unless members inherit each of these variables. */
export function checkDropped(sections: ConfigSections, dropped: readonly string[]): void {
  const inherited = listInheritedDeclarations(sections).map(({ variable }) => variable)
  const unknown = dropped.filter((variable) => !inherited.includes(variable))
  if (unknown.length > 0)
    throw new ConfigError([`MARTILLO_DROP_SETTINGS must name inherited settings, not ${unknown.join(', ')}`])
}

export interface Inheriting<Config> {
  readonly config: Config
  readonly taken: readonly string[]
  /** The variables that contradict this machine's own settings, or whose values this release does not accept. */
  readonly refused: readonly string[]
}

/** The machine's own `sources` must be valid. They win, even where they only repeat a default. */
export function loadInheriting<const All extends ConfigSections>(
  sections: All,
  sources: ConfigSources,
  offered: Readonly<Record<string, string>>,
): Inheriting<LoadedConfig<All>> {
  const ownEnv = pickBy(sources.env, Boolean)
  const lacking = listInheritedDeclarations(sections)
    .filter(({ key, variable }) => !(variable in ownEnv) && sources.overrides?.[key] === undefined)
    .map(({ variable }) => variable)
  const wanted = Object.keys(offered).filter((variable) => lacking.includes(variable))

  const load = (variables: readonly string[]): LoadedConfig<All> =>
    loadConfig(sections, { ...sources, env: { ...ownEnv, ...pick(offered, variables) } })
  const isValid = (variables: readonly string[]): boolean => attempt(() => load(variables))[0] === null

  // Another machine's setting must not keep this one from starting, or cost it the rest.
  const taken = isValid(wanted) ? [...wanted] : []
  for (;;) {
    const refused = wanted.filter((variable) => !taken.includes(variable))
    const next = refused.find((variable) => isValid([...taken, variable]))
    if (next === undefined) return { config: load(taken), taken, refused }
    taken.push(next)
  }
}
