import { configOf, headerOf, kindOf, type RawRecord } from '../../core/kinds/scope.rules.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { networkKind } from '../../network/network.kind.ts'
import { imageKind, poolKind, volumeKind } from '../../storage/storage.kind.ts'
import { isForAll } from '../records/shared-records.ts'
import { isInBin } from '../records/shared-volumes.ts'

/** Names in a message. */
const MOST = 5

/** Whether a resource of a host is one that a witness cannot have. Every host has a pool and networks built in. */
function isWorkload(record: RawRecord): boolean {
  if (isForAll(record) || isInBin(record)) return false
  if (record.kind === poolKind.name) return configOf(poolKind, record.value)?.source !== undefined
  if (record.kind === networkKind.name) return configOf(networkKind, record.value)?.builtIn === false
  return [vmKind, volumeKind, imageKind].some(({ name }) => name === record.kind)
}

/** Why a host with these records cannot be a witness. */
export function whyNotWitness(hostName: string, own: readonly RawRecord[]): string[] {
  const workload = own.filter(isWorkload)
  if (workload.length === 0) return []
  // VMs first: their volumes leave with them.
  const names = workload
    .toSorted((a, b) => Number(b.kind === vmKind.name) - Number(a.kind === vmKind.name))
    .slice(0, MOST)
    .map(record => {
      const kind = kindOf(record)
      return `the ${kind?.abbreviation ?? kind?.noun ?? record.kind} "${headerOf(record.value)?.name}"`
    })
  const more = workload.length > MOST ? ` and ${workload.length - MOST} more` : ''
  return [`A witness must be empty, and ${hostName} has ${names.join(', ')}${more}. Move or delete them first.`]
}
