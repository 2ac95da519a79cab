import { invalidField } from '../../core/api/invalid-field.ts'
import type { VmwareCapacity } from './assessment.schema.ts'

/** About what a link of 1 Gbit/s carries. */
export const DEFAULT_MIB_PER_SECOND = 100

/** The whole numbers that an assessment can assume, for the API, the form and the command line. */
export const ASSUMPTIONS = {
  hosts: { min: 1, max: 128, description: 'number of planned hosts, instead of the current ones' },
  hostThreads: { min: 1, max: 4096, description: 'CPU threads of each planned host' },
  hostMemoryGiB: { min: 2, max: 65_536, description: 'memory of each planned host, in GiB' },
  storageGiB: { min: 1, max: 100_000_000, description: 'planned shared storage in GiB, instead of the current pools' },
  mibPerSecond: { min: 1, max: 100_000, description: `speed of the copy; by default ${DEFAULT_MIB_PER_SECOND} MiB/s` },
} as const

export type Assumptions = { [Name in keyof typeof ASSUMPTIONS]?: number | undefined }

function plannedHosts({ hosts, hostThreads, hostMemoryGiB }: Assumptions): VmwareCapacity['hosts'] | undefined {
  if ((hosts ?? hostThreads ?? hostMemoryGiB) === undefined) return undefined
  if (hosts === undefined || hostThreads === undefined || hostMemoryGiB === undefined)
    throw invalidField('hosts', 'For planned hosts, specify their number, their CPU threads and their memory.')
  const empty = {
    problem: null,
    threads: hostThreads,
    memoryMiB: hostMemoryGiB * 1024,
    givenCpus: 0,
    givenMemoryMiB: 0,
  }
  return Array.from({ length: hosts }, (_, index) => ({ id: `${index}`, name: 'one host', ...empty }))
}

/** The capacity with planned hardware in place of the current one. Throws `invalid_request`. */
export function assumedCapacity(current: VmwareCapacity, assumptions: Assumptions): VmwareCapacity {
  const { storageGiB } = assumptions
  const pool = { id: 'planned', name: 'planned', isShared: true, isSystemDisk: false, isThick: false }
  return {
    hosts: plannedHosts(assumptions) ?? current.hosts,
    pools: storageGiB === undefined ? current.pools : [{ ...pool, freeBytes: storageGiB * 2 ** 30 }],
  }
}
