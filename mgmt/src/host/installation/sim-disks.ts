import { type Disk, type Partition, provisional, SIZE, TYPE } from '../../../../installer/planning.ts'
import { simDisk } from '../hardware/sim-disk.rules.ts'

const GIB = 1024 ** 3

const partition = (path: string, number: number, changes: Partial<Partition>): Partition => ({
  path: `${path}${number}`,
  number,
  label: '',
  type: TYPE.linux,
  sizeBytes: GIB,
  content: null,
  uuid: `0198c0de-0000-7000-8000-00000000000${number}`,
  ...changes,
})

/** Partitions of a disk with an installed system. */
export const partitionedFor = (path: string): Pick<Disk, 'partitionTable' | 'content' | 'partitions' | 'memberOf'> => ({
  partitionTable: 'gpt',
  content: null,
  memberOf: [],
  partitions: [
    partition(path, 1, { label: 'esp', type: TYPE.esp, sizeBytes: SIZE.esp, content: 'vfat' }),
    partition(path, 2, { label: 'root-A', type: TYPE.root, sizeBytes: SIZE.root, content: 'erofs' }),
    partition(path, 3, { label: 'verity-A', type: TYPE.verity, sizeBytes: SIZE.verity, content: 'DM_verity_hash' }),
    partition(path, 4, { label: 'root-B', type: TYPE.root, sizeBytes: SIZE.root }),
    partition(path, 5, { label: 'verity-B', type: TYPE.verity, sizeBytes: SIZE.verity }),
    partition(path, 6, { label: provisional('state'), sizeBytes: SIZE.state, content: 'ext4' }),
    partition(path, 7, { label: provisional('local'), sizeBytes: 400 * GIB, content: 'xfs' }),
  ],
})

/** Disks of the simulated machine: empty, with data, too small, and the installation medium. */
export const simDisks = (): Disk[] => [
  simDisk('/dev/sda', { serial: 'SIM-EMPTY' }),
  simDisk('/dev/sdb', {
    serial: 'SIM-DATA',
    model: 'Simulated HDD',
    rotational: true,
    sizeBytes: 4e12,
    partitionTable: 'gpt',
    partitions: [partition('/dev/sdb', 1, { label: 'photos', sizeBytes: 3_999e9, content: 'xfs' })],
  }),
  simDisk('/dev/sdc', { serial: 'SIM-SMALL', sizeBytes: 4 * GIB }),
  simDisk('/dev/sdd', {
    serial: 'SIM-MEDIUM',
    model: 'Simulated USB drive',
    sizeBytes: 8e9,
    transport: 'usb',
    removable: true,
    partitionTable: 'gpt',
    mountPoints: ['/'],
    partitions: [partition('/dev/sdd', 1, { label: 'root', content: 'erofs' })],
  }),
]
