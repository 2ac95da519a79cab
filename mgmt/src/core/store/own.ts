import { ApiError } from '../api/errors.ts'

/** Determines which records a service works on: those of its own hosts. Others are read-only. */
export interface Ownership {
  owns(record: { readonly hostId: string }): boolean
}

/** Throws `illegal_state` for a record of another host. */
export function assertOwn(core: Ownership, record: { readonly hostId: string; readonly name: string }): void {
  if (core.owns(record)) return
  throw new ApiError('illegal_state', `"${record.name}" belongs to another host. Change it on that host.`)
}

/** Digits of a host's id that are appended to duplicate names, and the length that leaves room for them. */
const DIGITS = 6
const MAX_STEM = 56

/** The name that `withFreeName` falls back to. */
export const suffixedName = (name: string, id: string): string => `${name.slice(0, MAX_STEM)}-${id.slice(-DIGITS)}`

/**
 * Creates a resource that every host has under the same name. If another host already uses the name, digits of the
 * host's id are appended.
 */
export async function withFreeName<T>(name: string, hostId: string, make: (name: string) => Promise<T>): Promise<T> {
  try {
    return await make(name)
  } catch (error) {
    if (!(error instanceof ApiError && error.code === 'name_taken')) throw error
    return await make(suffixedName(name, hostId))
  }
}
