/**
 * Lists the packages that ship, for the licence file and the bill of materials (SBOM) in dist/.
 *
 * npm cannot do this: the packages that the build bundles are development dependencies, so `--omit=dev` hides them, and
 * without that option the build tools are listed too. Source: CycloneDX 1.5; docs/internals/dependencies.md.
 */

/**
 * @typedef {object} Package
 * @property {string} name
 * @property {string} version
 * @property {string} [identifier] The licence, as an SPDX expression.
 * @property {string} [text] The licence's text.
 * @property {boolean} [isOptional] Installed only on some platforms.
 */

/**
 * Returns one entry for each version of each package, sorted by name.
 * @type {(packages: Package[]) => Package[]}
 */
function sortUnique(packages) {
  const byId = new Map(packages.map((one) => [`${one.name} ${one.version}`, one]))
  return [...byId.keys()].sort().map((id) => byId.get(id))
}

/**
 * Lists the packages that npm installs beside dist/.
 * @type {(lock: { packages: Record<string, object> }) => Package[]}
 */
function listInstalled(lock) {
  return Object.entries(lock.packages)
    .filter(([place, { dev }]) => place !== '' && dev !== true)
    .map(([place, entry]) => ({
      // An entry has a name only if it is installed under an alias.
      name: entry.name ?? place.split('node_modules/').at(-1),
      version: entry.version,
      identifier: entry.license,
      isOptional: entry.optional,
    }))
}

/** @type {(bundled: Package[]) => string} */
export function formatLicences(bundled) {
  const sections = sortUnique(bundled).map(({ identifier, name, text = '', version }) => {
    const licence = identifier === undefined ? '' : ` (${identifier})`
    return `## ${name} - ${version}${licence}\n\n${text}\n`
  })
  return ['# Licences of the bundled packages\n', ...sections].join('\n')
}

/** @type {(one: Package) => object} */
function describeComponent({ identifier, isOptional, name, version }) {
  const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`
  return {
    type: 'library',
    'bom-ref': purl,
    name,
    version,
    purl,
    scope: isOptional ? 'optional' : 'required',
    licenses: identifier === undefined ? undefined : [{ expression: identifier }],
  }
}

/**
 * The document has no timestamp, so the same sources give the same file.
 * @type {(bundled: Package[], lock: { name: string, version: string, packages: Record<string, object> }) => string}
 */
export function formatSbom(bundled, lock) {
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: { type: 'application', name: lock.name, version: lock.version } },
    components: sortUnique([...listInstalled(lock), ...bundled]).map(describeComponent),
  }
  return `${JSON.stringify(sbom, null, 2)}\n`
}
