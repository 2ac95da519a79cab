import { type InProject, projectIdOf } from '../../../mgmt/src/core/api/project-id.ts'
import { projectOfNew } from '../api/chosen-project.ts'
import { withApiName } from '../api/shown-names.ts'

/** The same rule as the API's `Name`. */
const LEGAL = /^[A-Za-z0-9][A-Za-z0-9._-]*$/

/** Error of a resource's name; undefined when valid. Names are unique per kind and case-insensitive. */
export function nameProblem(name: string, used: ReadonlySet<string>, what: string): string | undefined {
  if (name === '') return 'Enter a name.'
  if (name.length > 63) return 'Use 63 characters or fewer.'
  if (!LEGAL.test(name)) return 'Use letters, digits, ".", "-" and "_", starting with a letter or digit.'
  if (used.has(name.toLowerCase())) return `Another ${what} already has this name.`
  return undefined
}

/**
 * Names in use, in lower case, without the edited resource. Each project has its own names, so only those count that are
 * in the project of that resource, or in the one that a new resource gets.
 */
export function takenNames(
  items: readonly (InProject & { id: string; name: string })[] = [],
  except?: string,
): Set<string> {
  const edited = items.find(({ id }) => id === except)
  const isRival = (item: InProject) =>
    edited
      ? projectIdOf(item) === projectIdOf(edited)
      : item.projectId === undefined || item.projectId === projectOfNew()
  return new Set(
    items.filter(item => item !== edited && isRival(item)).map(item => withApiName(item).name.toLowerCase()),
  )
}

/** `base`, or the first free name of `base-2`, `base-3`, … within the maximum length. */
export function freeName(base: string, used: ReadonlySet<string>): string {
  for (let number = 1; ; number++) {
    const suffix = number === 1 ? '' : `-${number}`
    const name = `${base.slice(0, 63 - suffix.length)}${suffix}`
    if (!used.has(name.toLowerCase())) return name
  }
}

/** Short VM name from an image name: `debian-13.1.0-amd64-netinst` becomes `debian`. */
export function vmNameFrom(imageName: string | undefined): string {
  const word = imageName?.match(/^[A-Za-z]+/)?.[0]?.toLowerCase()
  return word && word.length > 1 ? word : 'vm'
}
