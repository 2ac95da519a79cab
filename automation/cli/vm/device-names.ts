import type { Vm, Volume } from '../../../mgmt/api-types.ts'
import type { Client } from '../../client/client.ts'
import { hasCode } from '../../client/errors.ts'

/** Null if the user may not read volumes. */
export const volumeNameOf = (client: Client, { volumeId }: { volumeId: string }): Promise<string | null> =>
  client.get<Volume>(`/volumes/${volumeId}`).then(
    ({ name }) => name,
    error => (hasCode(error, 'forbidden', 'not_found') ? null : Promise.reject(error)),
  )

/** Finds a device as the API does: by its id, its name, its MAC address, or the name of its volume. */
export async function deviceNamed<List extends 'disks' | 'nics'>(client: Client, vm: Vm, list: List, name: string) {
  const devices: Vm['config'][List][number][] = vm.config[list]
  const matches = (text: string | null | undefined) => text?.toLowerCase() === name.toLowerCase()
  const found = devices.find(each => [each.id, each.name, 'mac' in each ? each.mac : null].some(matches))
  if (found) return found
  for (const each of devices) if ('volumeId' in each && matches(await volumeNameOf(client, each))) return each
  return undefined
}
