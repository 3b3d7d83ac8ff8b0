/**
 * Finds dependencies that a lock file cannot hold still.
 *
 * `npm ci` checks a version range against the locked version. For a tag such as `latest`, it asks the registry instead, and
 * refuses the lock file as soon as the tag has moved. Git and URL dependencies can move too, and npm 12 refuses them.
 */
import validRange from 'semver/ranges/valid.js'

const kinds = ['dependencies', 'devDependencies', 'optionalDependencies', 'peerDependencies']

/**
 * An alias has the form `npm:NAME@RANGE`.
 * @type {(spec: string) => boolean}
 */
const isRange = (spec) => validRange(spec.replace(/^npm:.+@/, '')) !== null

/**
 * Returns a sentence for each dependency that is not a version range, unless `overrides` replaces it with one, either for its
 * owner or everywhere.
 */
export function findMovingDependencies({ packages }, overrides = {}) {
  const sentences = []
  for (const [place, entry] of Object.entries(packages)) {
    const owner = place.split('node_modules/').at(-1) || 'package.json'
    for (const [name, spec] of kinds.flatMap((kind) => Object.entries(entry[kind] ?? {}))) {
      const wanted = overrides[owner]?.[name] ?? overrides[name] ?? spec
      // An object overrides the dependencies of this package, not its version.
      if (isRange(typeof wanted === 'string' ? wanted : spec)) continue
      sentences.push(`${owner} asks for ${name} as "${spec}", which is not a version range.`)
    }
  }
  return sentences
}
