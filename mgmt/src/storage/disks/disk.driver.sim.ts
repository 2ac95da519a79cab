import { ApiError } from '../../core/api/errors.ts'
import { simDisk } from '../../host/hardware/sim-disk.rules.ts'
import type { DiskDriver } from './disk.driver.ts'
import { type Disk, diskWithId, idOf } from './disk.rules.ts'
import { labelOfHost, POOL_LABEL } from './pool-owner.rules.ts'

const TB = 1e12

const disk = (path: string, name: string, changes: Partial<Disk> = {}): Disk =>
  simDisk(path, {
    links: [`/dev/disk/by-id/${name}`],
    serial: name.split('_').at(-1) ?? '',
    sizeBytes: 2 * TB,
    ...changes,
  })

const CLAIMED = 'dm-uuid-mpath-36001405000000002'
/** The file systems of pools, by the serial numbers of their disks. */
const POOLS: Readonly<Record<string, string>> = {
  FORMER: '0198c0de-0000-7000-8000-0000000000f0',
  CLAIMED: '0198c0de-0000-7000-8000-0000000000f1',
}

const blank = { partitionTable: null, content: null, partitions: [], memberOf: [], partOf: [] }

export interface SimDisks extends DiskDriver {
  now(): readonly Disk[]
  /** Writes something to a blank disk, or removes it again with null. */
  fill(id: string, content: string | null, label?: string): void
}

/**
 * The system's disk, one with a user's photos, one that is failing, one with a pool of an earlier installation, two
 * of a storage system, of which one has a pool of another host, and blank ones.
 */
export function createSimDisks(): SimDisks {
  const photos = {
    path: '/dev/sdb1',
    number: 1,
    label: 'photos',
    type: '',
    uuid: '',
    sizeBytes: 4 * TB,
    content: 'ntfs',
  }
  const disks = [
    disk('/dev/sda', 'ata-Simulated_SSD_SYSTEM', { partitionTable: 'gpt', mountPoints: ['/', '/srv/local'] }),
    disk('/dev/sdb', 'ata-Simulated_HDD_PHOTOS', {
      model: 'Simulated HDD',
      rotational: true,
      sizeBytes: 4 * TB,
      partitionTable: 'gpt',
      partitions: [photos],
    }),
    ...['DATA1', 'DATA2', 'DATA3'].map((name, index) =>
      disk(`/dev/sd${'cde'[index]}`, `ata-Simulated_SSD_${name}`, { sizeBytes: (index + 1) * TB }),
    ),
    disk('/dev/sdf', 'ata-Simulated_SSD_FAILING'),
    disk('/dev/sdg', 'ata-Simulated_SSD_FORMER', { content: 'xfs' }),
    disk('/dev/mapper/36001405000000001', 'dm-uuid-mpath-36001405000000001', {
      model: 'Simulated LUN',
      serial: 'LUN1',
      sizeBytes: 5 * TB,
      transport: 'iscsi',
    }),
    disk('/dev/nvme4n1', 'nvme-eui.0000000000000001', {
      model: 'Simulated flash',
      serial: 'NS1',
      transport: 'nvme-tcp',
    }),
    disk('/dev/mapper/36001405000000002', CLAIMED, {
      model: 'Simulated array',
      serial: 'CLAIMED',
      transport: 'fc',
      content: 'xfs',
    }),
  ]
  const labels = new Map([[CLAIMED, labelOfHost('0198c0de-0000-7000-8000-0000000000e1')]])
  const change = (id: string, changes: Partial<Disk>) => {
    const found = diskWithId(disks, id)
    if (found === undefined) throw new ApiError('unavailable', `The disk ${id} is missing.`)
    return Object.assign(found, changes)
  }
  return {
    now: () => disks,
    list: () => Promise.resolve(disks.map(each => ({ ...each }))),
    health: ({ serial }) => Promise.resolve(serial === 'FAILING' ? 'failing' : 'good'),
    async poolOn(found) {
      const uuid = found.content === 'xfs' ? POOLS[found.serial] : undefined
      return uuid === undefined ? null : { uuid, label: labels.get(idOf(found)) || POOL_LABEL }
    },
    release: async found => void labels.delete(idOf(found)),
    wipe: async found => void change(idOf(found), blank),
    labelOf: async found => labels.get(idOf(found)) ?? '',
    async arrayOf(found) {
      const [label = '', arrayUuid = ''] = labels.get(idOf(found))?.split(' ') ?? []
      return { arrayUuid, label }
    },
    fill(id, content, label = '') {
      labels.set(idOf(change(id, { ...blank, content })), label)
    },
  }
}
