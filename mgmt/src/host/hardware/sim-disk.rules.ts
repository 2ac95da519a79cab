import type { Disk } from '../../storage/disks/disk.rules.ts'

/** For simulators: a blank SATA SSD, apart from `changes`. */
export const simDisk = (path: string, changes: Partial<Disk>): Disk => ({
  path,
  links: [],
  model: 'Simulated SSD',
  serial: '',
  sizeBytes: 480e9,
  sectorBytes: 512,
  transport: 'sata',
  rotational: false,
  removable: false,
  readOnly: false,
  partitionTable: null,
  content: null,
  partitions: [],
  mountPoints: [],
  memberOf: [],
  partOf: [],
  holders: [],
  array: null,
  ...changes,
})
