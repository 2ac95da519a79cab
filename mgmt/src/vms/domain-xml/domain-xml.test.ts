import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { attribute, el, elements, find, parseXml, text, writeXml } from '../../core/lib/xml.ts'
import type { HardwareOptions } from '../../model/hardware/hardware.schema.ts'
import { CLOUD_INIT, testSpec } from '../../testing/domain-spec.ts'
import { OPTION_PRESETS, replacing } from '../hardware/hardware.rules.ts'
import type { VmSpec } from '../vm.driver.ts'
import { buildDomain } from './build.ts'
import { parseDomain } from './parse.ts'
import { changedNic, patchDomain, withFiles, withMedia, withoutChains } from './patch.ts'
import { hardwareOf } from './spec.ts'
import { targetsOf } from './targets.ts'

/** What libvirt 9.0 made of `buildDomain(testSpec({ hardwareVirtualisation: false }))`. */
const FIXTURE = readFileSync(new URL('./fixtures/libvirt-9.0-inactive.xml', import.meta.url), 'utf8')

const EVERY_OPTION: HardwareOptions = {
  maxCpus: 6,
  maxMemoryMiB: 4096,
  sockets: 2,
  threads: 2,
  cpuModel: 'x86-64-v3',
  numa: true,
  pinnedCpus: '4-5',
  nestedVirtualisation: 'on',
  networkQueues: 4,
  ioThreads: 2,
  cpuPriority: 'high',
  cpuLimitPercent: 50,
  watchdog: 'poweroff',
  tpm: true,
  secureBoot: true,
  resolution: '1920x1080',
  clipboard: true,
  usbDevices: [{ vendorId: '0627', productId: '0001' }],
  pciDevices: ['0000:01:00.0', '0000:01:00.1'],
}

const devicesOf = (xml: string) => find(parseXml(xml), 'devices')
const deviceTargets = (xml: string) =>
  elements(devicesOf(xml), 'disk').map(disk => attribute(find(disk, 'target'), 'dev'))

describe('elements', () => {
  test('writing and reading returns the same tree, whatever it contains', () => {
    const tree = el('a', { quoted: `"'<&>`, n: 1 }, el('b', {}, 'x < y && "z" ]]> é'), el('c'))
    expect(parseXml(writeXml(tree))).toEqual(tree)
  })

  test('a DOCTYPE, which can define entities, is rejected; unknown entities too', () => {
    expect(() => parseXml('<!DOCTYPE a [<!ENTITY x "y">]><a>&x;</a>')).toThrow(/DOCTYPE/)
    expect(() => parseXml('<a>&x;</a>')).toThrow(/entity/)
    expect(() => parseXml('')).toThrow()
  })

  test('numeric entities are resolved once', () => {
    expect(text(parseXml('<a>&#65;&#x42;&amp;lt;</a>'))).toBe('AB&lt;')
  })
})

describe('build', () => {
  const variants: [string, VmSpec][] = [
    ['everything', testSpec()],
    ['emulated BIOS machine', testSpec({ hardwareVirtualisation: false, firmware: 'bios', bootOrder: ['disk'] })],
    ['room to grow', testSpec({ maxCpus: 8, maxMemoryMiB: 4096 })],
    ['every option', testSpec(EVERY_OPTION, { driversPath: '/srv/local/images/virtio-win.iso' })],
    ['nothing but a CPU', testSpec({ cpus: 1, bootOrder: ['cdrom'] }, { disks: [], nics: [], cdromPath: null })],
  ]
  test.each(variants)('%s: reading a built definition returns the requested settings', (_, spec) => {
    const domain = parseDomain(buildDomain(spec))
    expect(domain).toMatchObject({ id: spec.id, name: spec.name, managed: true })
    expect(domain.hardware).toEqual(hardwareOf(spec))
  })

  test('a processor model for several hosts has the protection against attacks that its host has', () => {
    const cpu = find(parseXml(buildDomain(testSpec({ cpuModel: 'x86-64-v2' }))), 'cpu')
    const optional = elements(cpu, 'feature').filter(each => attribute(each, 'policy') === 'optional')
    expect(optional.map(each => attribute(each, 'name'))).toEqual(['spec-ctrl', 'stibp', 'ssbd', 'md-clear'])
  })

  test('a thick disk keeps its space until it is thin again; settings of other tools for a thin one are kept', () => {
    const [disk] = testSpec().disks
    const withDisk = (more: object) => testSpec({}, { disks: disk ? [{ ...disk, ...more }] : [] })
    const driverIn = (xml: string) =>
      elements(find(parseXml(xml), 'devices'), 'disk').flatMap(each => {
        const { discard, detect_zeroes: zeros } = find(each, 'driver')?.attributes ?? {}
        return discard === undefined ? [] : [[discard, zeros]]
      })
    const thick = patchDomain(buildDomain(withDisk({})), withDisk({ isThick: true }))
    expect(driverIn(thick)).toEqual([['ignore', 'off']])
    expect(parseDomain(thick).hardware).toEqual(hardwareOf(withDisk({ isThick: true })))
    const thin = patchDomain(thick, withDisk({}))
    expect(driverIn(thin)).toEqual([['unmap', 'unmap']])
    const chosen = thin.replace('detect_zeroes="unmap"', 'detect_zeroes="on"')
    expect(driverIn(patchDomain(chosen, withDisk({})))).toEqual([['unmap', 'on']])
  })

  test('libvirt keeps every part of it', () => {
    expect(parseDomain(FIXTURE).hardware).toEqual(hardwareOf(testSpec({ hardwareVirtualisation: false })))
  })

  test('no port is opened: the screen is on a socket', () => {
    const graphics = find(parseXml(buildDomain(testSpec())), 'devices', 'graphics')
    expect(attribute(graphics, 'port')).toBeUndefined()
    expect(elements(graphics, 'listen').map(listen => listen.attributes)).toEqual([{ type: 'socket' }])
  })

  test('thirty disks on all buses have distinct names', () => {
    const disks = Array.from({ length: 30 }, (_, index) => ({
      id: `01890000-0000-7000-8000-0000000001${String(index).padStart(2, '0')}`,
      path: `/srv/${index}`,
      format: 'qcow2' as const,
      bus: (['virtio', 'sata', 'scsi'] as const)[index % 3] ?? 'virtio',
    }))
    const names = deviceTargets(buildDomain(testSpec({}, { disks })))
    expect(new Set(names).size).toBe(31)
  })
})

describe('options', () => {
  const patched = (xml: string, config: HardwareOptions) => patchDomain(xml, testSpec(config))

  test('are added to a definition without any, and removed again', () => {
    const plain = buildDomain(testSpec())
    const full = patched(plain, EVERY_OPTION)
    expect(parseDomain(full).hardware).toEqual(hardwareOf(testSpec(EVERY_OPTION)))
    const none = { ...OPTION_PRESETS, maxCpus: 2, maxMemoryMiB: 256 }
    expect(parseDomain(patched(full, none)).hardware).toEqual(hardwareOf(testSpec()))
  })

  test('that were not set at the time of a snapshot are removed by a revert', () => {
    const full = patched(buildDomain(testSpec()), EVERY_OPTION)
    const disks = testSpec().config.disks
    const before = replacing({ ...EVERY_OPTION, disks }, { maxCpus: 2, disks })
    expect(parseDomain(patchDomain(full, testSpec(before))).hardware.options).toEqual({})
    const disk = { id: 'a', limits: { iops: 100 } }
    expect(replacing({ disks: [disk] }, { disks: [{ id: 'a' }, { id: 'b' }] }).disks).toEqual([
      { id: 'a', limits: {} },
      { id: 'b' },
    ])
  })

  test('that were not set here are kept as other tools set them', () => {
    const other = buildDomain(testSpec({ tpm: true, cpuPriority: 'low', sockets: 2 }))
    expect(parseDomain(patched(other, {})).hardware.options).toEqual({ tpm: true, cpuPriority: 'low', sockets: 2 })
  })
})

describe('patch', () => {
  const same = testSpec({ hardwareVirtualisation: false })

  test('the same spec changes nothing', () => {
    expect(parseXml(patchDomain(FIXTURE, same)).children.length).toBe(parseXml(FIXTURE).children.length)
    expect(parseDomain(patchDomain(FIXTURE, same))).toEqual(parseDomain(FIXTURE))
    expect(patchDomain(patchDomain(FIXTURE, same), same)).toBe(patchDomain(FIXTURE, same))
  })

  test('every edit is applied', () => {
    const edited = testSpec(
      { cpus: 4, memoryMiB: 1024, firmware: 'bios', hardwareVirtualisation: true, bootOrder: ['network', 'disk'] },
      {
        name: 'web-2',
        cdromPath: null,
        disks: [
          ...same.disks.slice(1),
          { id: '01890000-0000-7000-8000-0000000000d3', path: '/srv/3', format: 'qcow2', bus: 'virtio' },
        ],
        nics: [
          {
            id: '01890000-0000-7000-8000-0000000000e2',
            bridge: 'br-x',
            vlan: null,
            mac: '52:54:00:00:00:02',
            model: 'e1000e',
            connected: false,
          },
        ],
      },
    )
    const patched = parseDomain(patchDomain(FIXTURE, edited))
    expect(patched.hardware).toEqual(hardwareOf(edited))
    expect(patched.name).toBe('web-2')
    expect(patched.managed).toBe(true)
    const cores = attribute(find(parseXml(patchDomain(FIXTURE, edited)), 'cpu', 'topology'), 'cores')
    expect(cores).toBe('4')
  })

  test('elements of other tools are kept', () => {
    const foreign = FIXTURE.replace(
      '</devices>',
      `<hostdev mode="subsystem" type="pci"><source><address domain="0" bus="3" slot="0" function="0"/></source></hostdev>
       <disk type="block" device="disk"><source dev="/dev/sdz"/><target dev="vdb" bus="virtio"/></disk></devices>`,
    )
      .replace('</metadata>', '<other:x xmlns:other="urn:other">kept &amp; safe</other:x></metadata>')
      .replace('<features>', '<features><hyperv mode="custom"><relaxed state="on"/></hyperv>')
    const added = {
      id: '01890000-0000-7000-8000-0000000000d3',
      path: '/srv/3',
      format: 'qcow2' as const,
      bus: 'virtio' as const,
    }
    const patched = patchDomain(foreign, { ...same, disks: [...same.disks, added] })
    const root = parseXml(patched)
    expect(text(find(root, 'metadata', 'other:x'))).toBe('kept & safe')
    expect(find(root, 'features', 'hyperv', 'relaxed')).toBeDefined()
    expect(find(root, 'devices', 'hostdev', 'source', 'address')?.attributes.bus).toBe('3')
    const targets = deviceTargets(patched)
    expect(targets).toContain('vdb')
    expect(new Set(targets).size).toBe(targets.length)
  })

  test('devices keep their addresses, and the network adapter its port on the switch', () => {
    const patched = patchDomain(FIXTURE, {
      ...same,
      nics: same.nics.map(nic => ({ ...nic, bridge: 'br-other', vlan: 7 })),
    })
    const before = find(devicesOf(FIXTURE), 'interface')
    const after = find(devicesOf(patched), 'interface')
    expect(find(after, 'address')).toEqual(find(before, 'address'))
    expect(find(after, 'virtualport')).toEqual(find(before, 'virtualport'))
    expect(parseDomain(patched).hardware.nics[0]).toMatchObject({ bridge: 'br-other', vlan: 7 })
  })

  test('what libvirt recorded about the backing files of a disk is dropped, and nothing else', () => {
    const noted = FIXTURE.replace(
      /(<source file='[^']*one.qcow2'[^>]*>)/,
      "$1<backingStore type='file'><format type='qcow2'/><source file='/srv/local/volumes/zero.qcow2'/></backingStore>",
    )
    expect(noted).toContain('zero.qcow2')
    expect(withoutChains(noted)).not.toContain('zero.qcow2')
    expect(parseDomain(withoutChains(noted) ?? '')).toEqual(parseDomain(FIXTURE))
    expect(patchDomain(noted, same)).toBe(patchDomain(FIXTURE, same))
    expect(withoutChains(FIXTURE)).toBeUndefined()
  })

  test('a disk on a block device is defined as one, and as a file again after it has moved', () => {
    const [disk, ...others] = same.disks
    if (disk === undefined) throw new Error('no disk')
    const moved = { ...disk, path: '/dev/vmdata/one.1.raw', format: 'raw' as const }
    const patched = patchDomain(FIXTURE, { ...same, disks: [moved, ...others] })
    const device = elements(devicesOf(patched), 'disk').find(each => find(each, 'source')?.attributes.dev)
    expect(device?.attributes.type).toBe('block')
    expect(parseDomain(patched).hardware.disks[0]).toMatchObject({ path: moved.path, format: 'raw' })
    expect(targetsOf(patched).get(moved.path)).toBeDefined()
    expect(parseDomain(patchDomain(patched, same))).toEqual(parseDomain(patchDomain(FIXTURE, same)))
    expect(parseDomain(withFiles(FIXTURE, [moved])).hardware.disks[0]).toMatchObject({
      path: moved.path,
      format: 'raw',
    })
  })

  test('an image is in the drive under its path on another host, and an empty drive stays empty', () => {
    const media = { cdromPath: '/srv/there.iso', driversPath: '/srv/drivers.iso' }
    const cdromPathIn = (xml: string) => parseDomain(xml).hardware.cdromPath
    expect(cdromPathIn(withMedia(patchDomain(FIXTURE, { ...same, cdromPath: '/srv/here.iso' }), media))).toBe(
      media.cdromPath,
    )
    expect(cdromPathIn(withMedia(patchDomain(FIXTURE, { ...same, cdromPath: null }), media))).toBeNull()
  })

  test('a disk that another tool attached by its file is not attached twice', () => {
    const byFile = FIXTURE.replace(/<alias name='ua-disk-[^']*d1'\/>/, '')
    expect(parseDomain(patchDomain(byFile, same)).hardware.disks.map(disk => disk.path)).toHaveLength(2)
  })
})

test('an adapter of a running VM is updated with its port and its slot', () => {
  const live = parseXml(FIXTURE)
  const [nic] = hardwareOf(testSpec()).nics
  if (nic === undefined) throw new Error('no adapter')
  const changed = changedNic(live, { ...nic, vlan: 8, connected: false })
  const present = find(live, 'devices', 'interface')
  for (const part of ['virtualport', 'address', 'alias']) expect(find(changed, part)).toEqual(find(present, part))
  expect(attribute(find(changed, 'vlan', 'tag'), 'id')).toBe('8')
  expect(attribute(find(changed, 'link'), 'state')).toBe('down')
  expect(attribute(find(present, 'vlan', 'tag'), 'id')).toBe('42')
})

describe('a CD for cloud-init', () => {
  const withSeed = testSpec({ cloudInit: CLOUD_INIT, hardwareVirtualisation: false })
  const seeds = (xml: string) => (xml.match(/seeds\/[^"']*\.iso/g) ?? []).length

  test('has a drive of its own, which no other medium is inserted into', () => {
    for (const xml of [buildDomain(withSeed), patchDomain(FIXTURE, withSeed)]) {
      expect(parseDomain(xml).hardware).toEqual(hardwareOf(withSeed))
      const ejected = patchDomain(xml, { ...withSeed, cdromPath: null })
      expect(parseDomain(ejected).hardware).toMatchObject({ hasSeed: true, cdromPath: null })
      expect(seeds(ejected)).toBe(1)
    }
  })

  test('is kept when a version that does not know it has dropped it from the config', () => {
    const { cloudInit: _, ...config } = withSeed.config
    expect(seeds(patchDomain(buildDomain(withSeed), { ...withSeed, config }))).toBe(1)
    expect(seeds(patchDomain(buildDomain(withSeed), { ...withSeed, config, removeSeed: true }))).toBe(0)
  })
})

describe('a guest type', () => {
  const windows = testSpec({ guestType: 'windows' })
  const clockOf = (xml: string) => attribute(find(parseXml(xml), 'clock'), 'offset')
  const isEnlightened = (xml: string) => find(parseXml(xml), 'features', 'hyperv', 'stimer') !== undefined

  test('gives Windows local time and Hyper-V enlightenments, and others neither', () => {
    const built = buildDomain(windows)
    expect([clockOf(built), isEnlightened(built)]).toEqual(['localtime', true])
    expect(parseDomain(built).hardware.guestType).toBe('windows')
    const linux = buildDomain(testSpec({ guestType: 'linux' }))
    expect([clockOf(linux), isEnlightened(linux)]).toEqual(['utc', false])
    // QEMU's own emulation supports no enlightenments.
    expect(isEnlightened(buildDomain(testSpec({ guestType: 'windows', hardwareVirtualisation: false })))).toBe(false)
  })

  test('is changed as a whole, and afterwards leaves changes of other tools alone', () => {
    const changed = patchDomain(FIXTURE, windows)
    expect([clockOf(changed), isEnlightened(changed)]).toEqual(['localtime', true])
    const byHand = changed.replace('offset="localtime"', 'offset="utc"')
    expect(clockOf(patchDomain(byHand, windows))).toBe('utc')
    const back = patchDomain(changed, testSpec({ guestType: 'linux' }))
    expect([clockOf(back), isEnlightened(back)]).toEqual(['utc', false])
    // A definition from before guest types keeps the clock that a user set.
    const own = FIXTURE.replace(/offset=.utc./, 'offset="localtime"')
    expect(clockOf(patchDomain(own, testSpec({ hardwareVirtualisation: false })))).toBe('localtime')
  })
})
