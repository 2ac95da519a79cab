import { join } from 'node:path'
import { createSimEncryption } from '../encryption/encryption.driver.sim.ts'
import { hostKeysIn } from '../encryption/host-keys.ts'
import { withEncryption } from '../encryption/pool.type.encrypted.ts'
import { createSimPoolMirrors } from '../mirrors/mirror.driver.sim.ts'
import { withMirror } from '../mirrors/pool.type.mirrored.ts'
import { createSimCephType } from './ceph/pool.type.sim.ts'
import { createSimDiskType, type SimulatedDisks } from './disk/pool.type.sim.ts'
import { createSimLvmThinType } from './lvm-thin/pool.type.sim.ts'
import type { SimVolumeGroups } from './lvm-thin/volume-group.driver.sim.ts'
import { createSimNfsType } from './nfs/pool.type.sim.ts'
import type { SimTypeOptions } from './pool.type.sim.ts'
import type { PoolTypes } from './pool.types.ts'
import { createSimSharedDiskType } from './shared-disk/pool.type.sim.ts'

/** The other simulated parts that simulated pools need. */
export interface SimTypesOptions extends Pick<SimTypeOptions<unknown>, 'root' | 'stepMs' | 'nameOf'> {
  disks: SimulatedDisks
  volumeGroups: SimVolumeGroups
  hostName: string
  /** The hosts of this simulation. One that was switched off does not respond. */
  hosts(): Promise<SimPoolHost[]>
  members(): Promise<SimMember[]>
}

export interface SimMember {
  id: string
  isWitness?: boolean | undefined
  zone?: string | undefined
}

export interface SimPoolHost {
  id: string
  name: string
  responds: boolean
}

/** Every type of pool, simulated. One line per type, as in `pool.types.ts`. */
export function simPoolTypes({
  disks,
  volumeGroups,
  hostName,
  hosts,
  members,
  ...options
}: SimTypesOptions): PoolTypes {
  const encryption = {
    driver: createSimEncryption(disks, join(options.root, 'headers.json')),
    keys: hostKeysIn(join(options.root, 'keys')),
  }
  const mirroring = {
    driver: createSimPoolMirrors(disks, join(options.root, 'mirrors.json')),
    notes: hostKeysIn(join(options.root, 'mirrors')),
    graceMs: 0,
  }
  return {
    ceph: createSimCephType(disks, options, hosts, members),
    disk: withMirror(withEncryption(createSimDiskType(disks, options), encryption), mirroring),
    'lvm-thin': withMirror(withEncryption(createSimLvmThinType(disks, volumeGroups, options), encryption), mirroring),
    nfs: createSimNfsType(hostName, options),
    'shared-disk': withEncryption(createSimSharedDiskType(disks, options), encryption),
  }
}
