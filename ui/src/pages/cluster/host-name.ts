import { HOST_NAME, nameProblem } from '../../../../mgmt/src/core/api/name.rules.ts'

/** Whether a host has the name of the image, perhaps with the number that it got because of another such host. */
export const isUnnamed = (name: string): boolean => /^(limiquantix|localhost)(-\d+)?$/.test(name)

/** Error of a host name; empty ones only count with `required`. */
export function hostNameProblem(name: string, required: boolean): string | undefined {
  if (name === '') return required ? 'Enter a name for the host.' : undefined
  return nameProblem(name, HOST_NAME)
}
