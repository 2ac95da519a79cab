import { describe, expect, it } from 'vitest'
import { isBlank, isMedium, parseDisks } from './disks.ts'
import { earlierInstallation, hasOurData } from './existing-installation.ts'
import { planInstallation } from './plan.ts'
import { answersFrom, factsOf, mirrorHalves, recorded, recordedDisk } from './test-machine.ts'

/** A machine with every type of disk, booted from the medium on a USB drive. */
const MACHINE = 'lsblk-2.41-machine'
const machine = recorded(MACHINE)
const bySerial = (serial: string) => recordedDisk(MACHINE, serial)

describe('whole disks', () => {
  it('are listed by path, without optical drives and loop devices', () => {
    expect(machine.map(({ path }) => path)).toEqual(
      ['nvme0n1', ...[...'abcdefghijl'].map(letter => `sd${letter}`), 'vda'].map(name => `/dev/${name}`),
    )
    expect(recorded('lsblk-2.38-loop').map(({ path }) => path)).toEqual(['/dev/vda'])
  })

  it('have the properties that are printed on them', () => {
    expect(bySerial('S4EVNX0R')).toEqual({
      path: '/dev/nvme0n1',
      array: null,
      links: [],
      model: 'QEMU NVMe Ctrl',
      serial: 'S4EVNX0R',
      sizeBytes: 40 * 1024 ** 3,
      sectorBytes: 512,
      transport: 'nvme',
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
    })
    expect(isBlank(bySerial('S4EVNX0R'))).toBe(true)
  })

  it('include sectors of 4096 bytes, write protection and removable media', () => {
    expect(bySerial('LQX-NATIVE')).toMatchObject({ sectorBytes: 4096, mountPoints: ['/tmp/mnt'] })
    expect(bySerial('LQX-RO').readOnly).toBe(true)
    expect(machine.filter(({ removable }) => removable).map(({ serial }) => serial)).toEqual(['STICK1'])
  })
})

describe('a disk with two paths', () => {
  const [sas, part] = [
    { type: 'disk', size: 4e12, model: 'ST4000', serial: 'ZA1', wwn: '0x5000c500a1b2c3d4', tran: 'sas', ro: false },
    { type: 'part', size: 4e12, ro: false, rm: false, rota: true, mountpoints: ['/srv'] },
  ]
  const path = (name: string, more: object = {}) => ({ ...sas, path: name, rm: false, rota: true, ...more })
  const blockdevices = [path('/dev/sdb', { children: [{ ...part, path: '/dev/sdb1' }] }), path('/dev/sda')]
  const names = new Map([['/dev/sdb', ['/dev/disk/by-path/second']]])
  const disks = parseDisks(JSON.stringify({ blockdevices }), names)

  it('is a single disk with both names, and is in use when one of its paths is', () => {
    expect(disks).toMatchObject([
      { path: '/dev/sda', links: ['/dev/sdb', '/dev/disk/by-path/second'], mountPoints: ['/srv'] },
    ])
  })

  it('is never its own mirror', () => {
    const answers = answersFrom('disks: { system: { path: /dev/sda }, mirror: { path: /dev/sdb }, wipe: wipe }')
    const result = planInstallation(factsOf(disks), answers)
    expect(result.ok ? [] : result.refusals.map(({ code }) => code)).toContain('mirror_same_disk')
  })

  it('is the multipath device, if there is one', () => {
    const whole = {
      path: '/dev/mapper/35000c5',
      kname: 'dm-3',
      type: 'mpath',
      size: 4e12,
      ro: false,
      rm: false,
      rota: true,
    }
    const held = ['/dev/sda', '/dev/sdb'].map(name => path(name, { fstype: 'mpath_member', children: [whole] }))
    const known = new Map([['/dev/dm-3', ['/dev/disk/by-id/dm-name-35000c5']]])
    expect(parseDisks(JSON.stringify({ blockdevices: held }), known)).toMatchObject([
      {
        path: '/dev/mapper/35000c5',
        links: ['/dev/disk/by-id/dm-name-35000c5'],
        serial: 'ZA1',
        content: null,
        holders: [],
      },
    ])
  })
})

describe('contents of a disk', () => {
  it('a file system without partitions', () => {
    expect(bySerial('LQX-PLAIN')).toMatchObject({ content: 'xfs', partitionTable: null, partitions: [] })
    expect(isBlank(bySerial('LQX-PLAIN'))).toBe(false)
  })

  it('members of a volume group', () => {
    expect(bySerial('LQX-LVM').memberOf).toEqual(['lvm'])
    expect(bySerial('LQX-LVM2').memberOf).toEqual(['lvm'])
  })

  it('members of an array, which is built on both', () => {
    const array = { path: '/dev/md127', type: 'raid1' }
    expect(bySerial('LQX-RAIDA')).toMatchObject({ memberOf: ['raid'], holders: [array] })
    expect(bySerial('LQX-RAIDB')).toMatchObject({ memberOf: ['raid'], holders: [array] })
    expect(bySerial('LQX-RAIDA').partOf).toEqual(['linux_raid_member a95cacf9-c3b8-a82b-c7b2-bb8fde54d373'])
    expect(bySerial('LQX-RAIDB').partOf).toEqual(bySerial('LQX-RAIDA').partOf)
  })

  it('the medium: the verified root of the running system is on it', () => {
    expect(machine.filter(isMedium).map(({ serial }) => serial)).toEqual(['STICK1'])
    // Both parts of the verified root contain the same device.
    expect(bySerial('STICK1').holders).toEqual([{ path: '/dev/mapper/root', type: 'crypt' }])
  })
})

describe('an earlier installation', () => {
  it('is recognised by types and labels', () => {
    expect(earlierInstallation(bySerial('LQX-INSTALLED'))).toMatchObject({
      root: { path: '/dev/sdi2', number: 2, label: 'root-A', content: 'erofs' },
      state: { path: '/dev/sdi4', content: 'ext4', sizeBytes: 4 * 1024 ** 3 },
      local: { path: '/dev/sdi5', content: 'xfs' },
      data: 'whole',
      encrypted: false,
      mirrored: false,
    })
    expect(hasOurData(bySerial('LQX-INSTALLED'))).toBe(true)
  })

  it('does not count if it is incomplete, or if another system has verified roots too', () => {
    const installed = bySerial('LQX-INSTALLED')
    const labelled = (from: string, to: string) => ({
      ...installed,
      partitions: installed.partitions.map(part => (part.label === from ? { ...part, label: to } : part)),
    })
    expect(earlierInstallation(labelled('local', 'new-local'))).toBeUndefined()
    const foreign = labelled('state', 'home').partitions.map(part => ({
      ...part,
      label: part.label.replace('local', 'srv'),
    }))
    expect(earlierInstallation({ ...installed, partitions: foreign })).toBeUndefined()
    // The label that an update gave it is different.
    expect(earlierInstallation(labelled('root-A', 'lqx_0.1.0'))?.data).toBe('whole')
  })

  it('an image that never ran has no data', () => {
    expect(earlierInstallation(bySerial('LQX-HALF'))).toMatchObject({ data: 'none', state: null, local: null })
    expect(hasOurData(bySerial('LQX-HALF'))).toBe(false)
  })

  it('is not recognised by partitions with other names', () => {
    const others = machine.filter(disk => earlierInstallation(disk) === undefined).map(({ serial }) => serial)
    expect(others).toEqual(expect.arrayContaining(['LQX-RAIDA', 'LQX-NATIVE', 'LQX-LVM', 'S4EVNX0R', 'VIRT0001']))
  })
})

describe('disks in use', () => {
  const used = (serial: string) => recordedDisk('lsblk-2.41-used', serial)

  it('volumes of a volume group, with swap space on one', () => {
    expect(used('LQX-LVM')).toMatchObject({
      memberOf: ['lvm'],
      holders: [
        { path: '/dev/mapper/vmdata-images', type: 'lvm' },
        { path: '/dev/mapper/vmdata-swap', type: 'lvm' },
      ],
      mountPoints: ['[SWAP]'],
    })
  })

  it('a container over the whole disk', () => {
    expect(used('LQX-RAIDA')).toMatchObject({ content: 'crypto_LUKS', memberOf: ['encrypted'] })
  })

  it('an encrypted installation', () => {
    expect(earlierInstallation(used('VIRT0001'))).toMatchObject({ data: 'whole', encrypted: true, mirrored: false })
  })

  it('both disks of a mirrored installation: the ESP on each, everything else in the array', () => {
    for (const disk of mirrorHalves()) {
      expect(earlierInstallation(disk)).toMatchObject({
        data: 'whole',
        encrypted: false,
        mirrored: true,
        esp: { path: `${disk.path}1` },
        root: { path: '/dev/md127p1' },
        local: { path: '/dev/md127p6' },
      })
      expect(hasOurData(disk)).toBe(true)
    }
  })
})

describe('the parser', () => {
  it('reads the output of older versions: numbers and booleans as text, missing columns', () => {
    const json = JSON.stringify({
      blockdevices: [
        {
          name: 'sdc',
          path: '/dev/sdc',
          type: 'disk',
          size: '100',
          'log-sec': '4096',
          rm: '1',
          ro: '0',
          rota: '1',
          tran: 'sas',
          mountpoints: [null],
        },
      ],
    })
    const names = new Map([['/dev/sdc', ['/dev/disk/by-id/wwn-0x5000c500a1b2c3d4']]])
    expect(parseDisks(json, names)).toMatchObject([
      {
        sizeBytes: 100,
        sectorBytes: 4096,
        removable: true,
        readOnly: false,
        mountPoints: [],
        links: ['/dev/disk/by-id/wwn-0x5000c500a1b2c3d4'],
      },
    ])
  })

  it('ignores memory, network devices and empty slots', () => {
    const device = (path: string, size: number) => ({ path, type: 'disk', size, rm: false, ro: false, rota: false })
    const blockdevices = [device('/dev/zram0', 1), device('/dev/nbd3', 1), device('/dev/fd0', 1), device('/dev/sdb', 0)]
    expect(parseDisks(JSON.stringify({ blockdevices }))).toEqual([])
    expect(parseDisks('{}')).toEqual([])
  })

  it('refuses text that is not output of lsblk', () => {
    expect(() => parseDisks('')).toThrow()
    expect(() => parseDisks('{"blockdevices": [{"path": 1}]}')).toThrow()
  })
})
