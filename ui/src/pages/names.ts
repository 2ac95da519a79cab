import { MAX_NAME_LENGTH, nameProblem } from '../../../mgmt/src/core/api/name.rules.ts'
import type { InProject } from '../../../mgmt/src/core/api/project-id.ts'
import { projectOfNew } from '../api/chosen-project.ts'
import { withApiName } from '../api/shown-names.ts'

/** The names in the project that a new resource gets, in lower case, so that a suggestion can avoid them. */
export function takenNames(items: readonly (InProject & { name: string })[] = []): Set<string> {
  const isRival = (item: InProject) => item.projectId === undefined || item.projectId === projectOfNew()
  return new Set(items.filter(isRival).map(item => withApiName(item).name.toLowerCase()))
}

/** For a form whose upload begins when it has closed, too late for the service's refusal to appear at its field. */
export const uploadNameProblem = (name: string, taken: ReadonlySet<string>, what: string): string | undefined =>
  taken.has(name.toLowerCase()) ? `Another ${what} already has this name.` : nameProblem(name)

/** `base`, or the first free name of `base-2`, `base-3`, … within the maximum length. */
export function freeName(base: string, used: ReadonlySet<string>): string {
  for (let number = 1; ; number++) {
    const suffix = number === 1 ? '' : `-${number}`
    const name = `${base.slice(0, MAX_NAME_LENGTH - suffix.length)}${suffix}`
    if (!used.has(name.toLowerCase())) return name
  }
}

/** Short VM name from an image name: `debian-13.1.0-amd64-netinst` becomes `debian`. */
export function vmNameFrom(imageName: string | undefined): string {
  const word = imageName?.match(/^[A-Za-z]+/)?.[0]?.toLowerCase()
  return word && word.length > 1 ? word : 'vm'
}
