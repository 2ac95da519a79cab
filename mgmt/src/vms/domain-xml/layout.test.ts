import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from './build.ts'
import { parseDomain } from './parse.ts'
import { alias } from './spec.ts'

const FIXTURE = readFileSync(new URL('./fixtures/libvirt-9.0-inactive.xml', import.meta.url), 'utf8')
const { layout } = parseDomain(FIXTURE)
const spec = testSpec({ hardwareVirtualisation: false }, { layout })

test('a definition from a layout has the machine type and all addresses of the original', () => {
  expect(layout?.machine).toMatch(/^pc-q35-\d/)
  expect(Object.keys(layout?.devices ?? {})).toContain(alias.nic(spec.nics[0]?.id ?? ''))
  const rebuilt = parseDomain(buildDomain(spec)).layout
  expect(rebuilt).toEqual({ ...layout, controllers: expect.arrayContaining(layout?.controllers ?? []) })
})

test('devices that have changed since the layout was stored get addresses of their own', () => {
  const nics = spec.nics.flatMap(nic => [{ ...nic, id: 'new', mac: '52:54:00:00:00:02' }, nic])
  const disks = spec.disks.map(disk => ({ ...disk, bus: disk.bus === 'virtio' ? ('pvscsi' as const) : disk.bus }))
  const domain = parseDomain(buildDomain({ ...spec, nics, disks }))
  expect(domain.hardware.disks.map(disk => disk.bus)).toEqual(['pvscsi', 'scsi'])
  const { devices = {}, controllers = [] } = domain.layout ?? {}
  const old = alias.nic(spec.nics[0]?.id ?? '')
  expect(devices[old]).toEqual(layout?.devices[old])
  const addresses = [...Object.values(devices), ...controllers].flatMap(({ pci }) => pci?.join() ?? [])
  expect(new Set(addresses).size).toBe(addresses.length)
})
