/** What the fields of a request mean for access. Pure. */

type Fields = Record<string, unknown>

/** They take hardware from a host, or precedence over the VMs of others. */
const OF_INSTALLATION = [
  'hostId',
  'pciDevices',
  'usbDevices',
  'pinnedCpus',
  'hugePages',
  'cpuPriority',
  'startOrder',
  'resourcePoolId',
]

const isUnset = (value: unknown) => !value || value === 'normal' || (Array.isArray(value) && value.length === 0)

/** The first field that only a grant on the installation may set. Repeating its `current` value is no change. */
export const restrictedField = (body: Fields, current: Fields = {}): string | undefined =>
  OF_INSTALLATION.find(field => {
    const [next, now] = [body[field], current[field]]
    return next !== undefined && JSON.stringify(next) !== JSON.stringify(now) && !(isUnset(next) && isUnset(now))
  })

/** Every id in a body, with its field. `networks` maps the networks of an imported VM to ids. */
export function idsIn(value: unknown, field = ''): { field: string; id: string }[] {
  if (typeof value === 'string') return /Ids?$|^networks$/.test(field) ? [{ field, id: value }] : []
  if (typeof value !== 'object' || value === null) return []
  const keepsField = Array.isArray(value) || field === 'networks'
  return Object.entries(value).flatMap(([key, each]) => idsIn(each, keepsField ? field : key))
}
