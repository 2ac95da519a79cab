import type { VmShownConfig } from '../../model/vms/vm.schema.ts'

type Json = Record<string, unknown>

const isObject = (value: unknown): value is Json => typeof value === 'object' && value !== null && !Array.isArray(value)

/** RFC 7396. It descends only as deep as `target` does, whatever the depth of the patch. */
function merged(target: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch
  const base = new Map(Object.entries(isObject(target) ? target : {}))
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) base.delete(key)
    else base.set(key, base.has(key) ? merged(base.get(key), value) : value)
  }
  return Object.fromEntries(base)
}

/** These stay when a change omits them, so their removal has to be explicit. */
const REMOVED: Json = { password: null, userData: '', rawUserData: false, otherNetworks: [] }

/**
 * Turns a JSON merge patch into an ordinary change, in which `cloudInit` and `startOrder` are complete. The result is
 * validated like any other body.
 */
export function expandMergePatch(current: VmShownConfig, patch: unknown): unknown {
  if (!isObject(patch)) return patch
  const change = { ...patch }
  const { cloudInit, startOrder } = patch
  if (isObject(startOrder)) change.startOrder = merged(current.startOrder, startOrder)
  if (isObject(cloudInit)) {
    const removed = Object.entries(REMOVED).filter(([key]) => cloudInit[key] === null)
    change.cloudInit = Object.assign({}, merged(current.cloudInit, cloudInit), Object.fromEntries(removed))
  }
  return change
}
